# shellcheck shell=bash
# Applications on Blazor Server. Source lib.sh first, and call make_work.
#   start_app APP    starts one in $work/APP. Sets its $address and $server, the ID of its process
#   stored APP       prints what users have stored in it, a line for each thing
sources="${root:?}/tests/long/blazor"
password='S3cret/p&ss+word'
# shellcheck source=tests/long/dotnet-11/install.sh
source "$root/tests/long/dotnet-11/install.sh"

# build_app APP: prints the folder in which it is published.
build_app() {
  local inputs=(tests/long/blazor/{apps.sh,template,orders} tests/long/dotnet-11/install.sh .ci/cache.sh)
  case "$1" in
    shop) cached_app samples/Blazor/TeaShop ;;
    mud | radzen | fluent | classic) cached_app "tests/long/blazor/$1" tests/long/blazor/orders ;;
    *) cached "blazor-$1" "$(hash_files "${inputs[@]}")" build_template "$1" ;;
  esac
}

# dotnet_of APP: prints the dotnet command that runs it.
dotnet_of() {
  local folder
  case "$1" in
    net8 | net9) folder="$(cached "sdk-${1#net}" conda install_sdk "${1#net}")" && echo "$folder/sdk/lib/dotnet/dotnet" ;;
    net11) folder="$(cached_runtime 11)" && echo "$folder/dotnet" ;;
    *) echo dotnet ;;
  esac
}
install_sdk() { micromamba create --yes --quiet --prefix "$2/sdk" --channel conda-forge "dotnet-sdk=$1" "dotnet-aspnetcore=$1"; }

# build_template APP FOLDER: the template of that SDK, with Identity, SQLite, and one more page.
build_template() (
  local site="${work:?}/source/$1" dotnet=dotnet options=()
  case "$1" in
    global) options=(--all-interactive) ;;
    net8 | net9) dotnet="$(dotnet_of "$1")" || exit ;;
  esac
  cd "$work" &&
    quietly "$dotnet" new blazor --auth Individual --name Site --output "$site" --no-restore --no-update-check "${options[@]}" &&
    cp "$sources/template/Notes.razor" "$site/Components/Pages" && cp "$sources/orders/CircuitCount.cs" "$site" || exit
  edit "$site/Program.cs" 's/builder\.Build\(\)/Orders.CircuitCount.Build(builder)/'
  edit "$site/Site.csproj" '/EntityFrameworkCore\.Tools/d'
  [ "$1" != net11 ] || edit "$site/Site.csproj" "s|</Project>|<Import Project=\"$sources/template/eleven.props\" />&|"
  publish_app "$dotnet" "$site" --output "$2" -p:UseAppHost=false "-p:Eleven=$eleven"
)

start_app() {
  local port number folder="$work/$1" built dotnet settings
  built="$(build_app "$1")"
  dotnet="$(dotnet_of "$1")"
  port="$(free_ports 1)"
  address="http://127.0.0.1:$port" settings=(--store "$folder/store.txt" --database "$folder/app.db")
  rm -rf "$folder" && mkdir "$folder" && : >"$folder/store.txt"
  { echo name,password; for number in {01..20}; do echo "user$number@example.com,$password"; done; } >"$folder/users.csv"
  if [ -f "$built/Data/app.db" ]; then
    cp "$built/Data/app.db" "$folder"
    python3 "$root/tests/long/pages/identity/accounts.py" "$folder/app.db" "$folder/users.csv"
    settings=(--ConnectionStrings:DefaultConnection "DataSource=$folder/app.db" --ForwardedHeaders_Enabled true)
  fi

  serve "$folder/log" "$port" env --chdir "$built" "HOME=$folder" DOTNET_ROLL_FORWARD=Major "$dotnet" \
    "$(basename "$built"/*.runtimeconfig.json .runtimeconfig.json).dll" --urls "$address" "${settings[@]}" \
    --Logging:LogLevel:Default Warning
  # shellcheck disable=SC2034 # The scripts that source this use it.
  server=$!
  curl -sSL --fail-with-body "$address" --output "$folder/home.html" || { cat "$folder/log"; return 1; }
}

stored() {
  case "$1" in
    shop) sqlite3 "$work/shop/app.db" 'select Customer from Orders where Id > 2000000' ;;
    mud | radzen | fluent | classic) cat "$work/$1/store.txt" ;;
    *) sqlite3 "$work/$1/app.db" 'select owner, title from notes' ;;
  esac
}
