# shellcheck shell=bash
# Five applications with a log-in and a form. Source real-servers.sh first.
#   start_app APP    installs and starts one, sets ${address[APP]}, and writes its 20 accounts to $work/APP/users.csv
#   stored APP       prints what users have stored in it, as lines of owner|title
# shellcheck disable=SC2034 # The scripts that source this use them.
apps=(django gitea identity webforms openiddict) password='S3cret/p&ss+word'
declare -A address
sources="${root:?}/tests/long/pages"
install_missing sqlite3

start_app() {
  local port number
  port="$(free_ports 1)"
  address[$1]="http://127.0.0.1:$port/"
  mkdir -p "${work:?}/$1/notes"
  pushd "$work/$1" >/dev/null || return
  { echo name,password; for number in {01..20}; do echo "user$number,$password"; done; } >users.csv
  "start_$1" "$port"
  curl -sSL --fail-with-body "${address[$1]}" >>log || { cat log; return 1; }
  popd >/dev/null || return
}

# count NAME COMMAND…: begins a run of $app. Sets $code, and how many things were $added to the store, by which $owners.
count() {
  begin "${app:?}-$1"
  stored "$app" | sort >../before
  code=0
  "${@:2}" >"${reports:?}/${name:?}/output.txt" 2>&1 || code=$?
  stored "$app" | sort | comm -13 ../before - >../added
  added="$(wc -l <../added)" owners="$(sed 's/[@|].*//' ../added | sort -u | xargs)"
}

stored() {
  if declare -F "stored_$1" >/dev/null; then (cd "$work/$1" && "stored_$1"); return; fi
  case "$1" in
    django) sqlite3 "$work/django/db.sqlite3" \
      'select username, name from auth_group g join django_admin_log on object_id = g.id join auth_user u on u.id = user_id' ;;
    gitea) sqlite3 "$work/gitea/data/gitea.db" 'select owner_name, name from repository' ;;
    identity) sqlite3 "$work/identity/app/app.db" 'select owner, title from notes' ;;
    *) (cd "$work/$1/notes" && { grep -r '' || :; } | sed 's/:/|/') ;;
  esac
}

# With threads, Django's saves collide in SQLite.
start_django() {
  install_missing /usr/bin/gunicorn=gunicorn
  /usr/bin/python3 -m django startproject shop .
  /usr/bin/python3 manage.py migrate --verbosity 0
  /usr/bin/python3 manage.py shell -c "import csv; from django.contrib.auth.models import User
for row in csv.DictReader(open('users.csv')): User.objects.create_superuser(row['name'], '', row['password'])"
  printf '%s\n' 'from django.contrib.staticfiles.handlers import StaticFilesHandler' \
    'application = StaticFilesHandler(application)' >>shop/wsgi.py
  serve log "$1" /usr/bin/gunicorn --bind "127.0.0.1:$1" --timeout 0 shop.wsgi
}

start_gitea() {
  local account
  # shellcheck source=tests/long/pages/gitea/serve.sh
  source "$sources/gitea/serve.sh"
  serve_gitea "$1" "$password"
  for account in user{01..20}; do
    curl -fsS "http://127.0.0.1:$1/api/v1/admin/users" --user "boss:$password" >/dev/null \
      --json "{\"username\":\"$account\",\"email\":\"$account@example.com\",\"password\":\"$password\",\"must_change_password\":false}"
  done
}

start_identity() {
  local cache
  cache="$(cached identity "$(hash_files tests/long/pages/{apps.sh,identity/app})" build_identity)"
  sed -i '2,$s/,/@example.com,/' users.csv
  cp -r "$cache/app" .
  /usr/bin/python3 "$sources/identity/accounts.py" app/app.db users.csv
  serve log "$1" env --chdir app "$cache/built/Notes" --urls "http://127.0.0.1:$1" --environment Development
}

# The build serves the static files from the folder of its project, so both stay in the cache.
build_identity() {
  quietly dotnet new webapp --auth Individual --name Notes --output "$1/app" --no-restore --no-update-check &&
    cp -r "$sources/identity/app" "$1" && build_into "$1/built" "$1/app"
}

build_into() { quietly env -u NUGET_PACKAGES dotnet build "$2" --output "$1" --verbosity quiet -p:RunAnalyzers=false; }

# The xsp4 of Debian 12 crashes at its start, so this is XSP's server for FastCGI, behind nginx.
start_webforms() {
  local mono
  mono="$(free_ports 1)"
  install_missing fastcgi-mono-server4=mono-fastcgi-server4 mcs=mono-mcs
  cp -r "$sources/webforms/app" .
  install -D users.csv app/App_Data/users.csv
  sed "s/@PORT@/$1/; s/@MONO@/$mono/" "$sources/webforms/nginx.conf" >nginx.conf
  serve log "$mono" env "NOTES=$PWD/notes" fastcgi-mono-server4 "/applications=/:$PWD/app" "/socket=tcp:127.0.0.1:$mono"
  serve log "$1" nginx -p "$PWD" -e stderr -c nginx.conf
}

start_openiddict() {
  local cache
  cache="$(cached openiddict "$(hash_files tests/long/pages/{apps.sh,openiddict/app})" build_openiddict)"
  serve log "$1" "$cache/notes" "http://127.0.0.1:$1" "http://127.0.0.1:$(free_ports 1)"
}

build_openiddict() { cp "$sources/openiddict/app/notes.cs" . && build_into "$1" notes.cs; }
