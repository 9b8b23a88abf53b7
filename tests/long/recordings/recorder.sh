# shellcheck shell=bash
# Records visits to the applications of apps.sh in a real window. The part 'recordings' shares this with bench/recordings/k6.
#   prepare_recorder    installs Orca and a browser, and starts a display
#   record_app          starts $app, and records $work/$app/visit.har. Orca writes its test to the folder 'test' there, and this enters it
# shellcheck source=.ci/real-servers.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../.ci/real-servers.sh"
# shellcheck source=tests/long/pages/apps.sh
source "$root/tests/long/pages/apps.sh"
# shellcheck source=tests/long/recordings/apps.sh
source "$root/tests/long/recordings/apps.sh"
declare -A entrance=([django]=admin/ [identity]=Notes [webforms]=Default.aspx [wordpress]=wp-admin/edit.php [adminer]=adminer/)

prepare_recorder() {
  install_missing Xvfb=xvfb pgrep=procps
  install_chromium
  cp -r "$root/tests/long/recordings" "$kit"
  link_npm "$kit" playwright-core@1.66.1 htmx.org@2.0.11 oidc-client-ts@3.5.0 oidc-provider@8.8.1
  install_orca "$sources/django/load.cs"
  Xvfb -displayfd 1 -screen 0 1400x1000x24 -nolisten tcp >display 2>xvfb.log &
  await_server xvfb.log test -s display
  DISPLAY=":$(cat display)"
  export DISPLAY
}

record_app() {
  start_app "${app:?}"
  mkdir "$work/$app/test"
  cd "$work/$app/test" || return
  if [ "$app" = django ]; then visit stay; else visit close; fi
}

# visit close|stay: records the first account. If the window stays, Ctrl-C ends the recording, which a terminal sends to the whole group.
visit() {
  local recorder temporary
  begin "$app-record"
  temporary="$(mktemp -d "$work/XXX")"
  set -m
  TMPDIR="$temporary" env --default-signal=INT orca record "${address[$app]}${entrance[$app]:-}" --har ../visit.har \
    --browser "$kit/browser" >"$reports/$name/output.txt" 2>&1 & recorder=$!
  set +m
  await_server "$reports/$name/output.txt" grep 'A browser is open' "$reports/$name/output.txt"
  node "$kit/person.mjs" "$(head -n 1 "$temporary"/orca-record-*/DevToolsActivePort)" "$app" \
    "$(sed -n '2s/,.*//p' ../users.csv)" "$password" "$1" || { fail "the visit didn't reach its end"; set -- stay; }
  [ "$1" = close ] || kill -INT -- "-$recorder"
  wait "$recorder" || fail "exit code $?"
  if compgen -G "$temporary/orca-record-*" || pgrep -f "$temporary/orca-record-"; then fail "the profile or the browser is left"; fi
}
