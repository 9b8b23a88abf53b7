# shellcheck shell=bash

# serve_gitea PORT PASSWORD: starts Gitea in the current folder, with the administrator 'boss'.
serve_gitea() {
  local gitea=(env "HOME=$PWD" "PATH=$PWD/program/bin:$PATH" gitea --work-path "$PWD" --config "$PWD/app.ini")
  sed "s/@PORT@/$1/" "${root:?}/tests/long/pages/gitea/app.ini" >app.ini

  # Gitea doesn't run as root.
  if [ "$(id -u)" -eq 0 ]; then
    chmod o+x "${work:?}"
    chown nobody . app.ini
    gitea=(setpriv --reuid nobody --regid nogroup --clear-groups env USER=nobody "${gitea[@]}")
  fi
  command -v gitea >/dev/null || micromamba create --yes --quiet --prefix "$PWD/program" --channel conda-forge gitea=1.25
  "${gitea[@]}" migrate >>log
  "${gitea[@]}" admin user create --admin --username boss --email boss@example.com --password "$2" >>log
  serve log "$1" "${gitea[@]}" web
}
