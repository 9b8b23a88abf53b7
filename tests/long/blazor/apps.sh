# shellcheck shell=bash
# Applications on Blazor Server. Source lib.sh first, and call make_work. ORCA_BLAZOR_APPS names a folder that keeps them once built.
#   build_app APP    publishes one to $built/APP, unless it is there
#   start_app APP    also starts it in $work/APP. Sets its $address and $server, the ID of its process
#   stored APP       prints what users have stored in it, a line for each thing
sources="${root:?}/tests/long/blazor" built="$(realpath -m "${ORCA_BLAZOR_APPS:-${work:?}/built}")"
password='S3cret/p&ss+word'
# shellcheck source=tests/long/dotnet-11/install.sh
source "$root/tests/long/dotnet-11/install.sh"

build_app() {
  [ ! -d "$built/$1" ] || return 0
  mkdir -p "$built" "$work/source"
  case "$1" in
    per-page) build_template "$1" dotnet ;;
    global) build_template "$1" dotnet --all-interactive ;;
    net8 | net9)
      micromamba create --yes --quiet --prefix "$built/$1-sdk" --channel conda-forge "dotnet-sdk=${1#net}" "dotnet-aspnetcore=${1#net}"
      build_template "$1" "$built/$1-sdk/lib/dotnet/dotnet" ;;
    net11)
      [ -d "$built/net11-sdk" ] || (cd "$work/source" && install_eleven "$built/net11-sdk/lib/dotnet")
      build_template "$1" dotnet ;;
    shop) publish dotnet "$root/samples/Blazor/TeaShop" "$1" ;;
    *) publish dotnet "$sources/$1" "$1" ;;
  esac
}

# publish DOTNET PROJECT APP
publish() {
  quietly env -u NUGET_PACKAGES "$1" publish "$2" --artifacts-path "$work/source/artifacts-$3" --output "$built/$3.new" --verbosity quiet \
    -p:RunAnalyzers=false -p:CompressionEnabled=false -p:UseAppHost=false "-p:Eleven=$eleven"
  mv "$built/$3.new" "$built/$3"
}

# build_template APP DOTNET [OPTION…]: the template of that SDK, with Identity, SQLite, and one more page.
build_template() {
  local site="$work/source/$1"
  (cd "$work" && quietly "$2" new blazor --auth Individual --name Site --output "$site" --no-restore --no-update-check "${@:3}")
  cp "$sources/template/Notes.razor" "$site/Components/Pages"
  cp "$sources/orders/CircuitCount.cs" "$site"
  edit "$site/Program.cs" 's/builder\.Build\(\)/Orders.CircuitCount.Build(builder)/'
  edit "$site/Site.csproj" '/EntityFrameworkCore\.Tools/d'
  [ "$1" != net11 ] || edit "$site/Site.csproj" "s|</Project>|<Import Project=\"$sources/template/eleven.props\" />&|"
  (cd "$work" && publish "$2" "$site" "$1")
}

start_app() {
  local port number folder="$work/$1" dotnet=(dotnet) settings
  build_app "$1"
  port="$(free_ports 1)"
  address="http://127.0.0.1:$port" settings=(--store "$folder/store.txt" --database "$folder/app.db")
  rm -rf "$folder" && mkdir "$folder" && : >"$folder/store.txt"
  { echo name,password; for number in {01..20}; do echo "user$number@example.com,$password"; done; } >"$folder/users.csv"
  if [ -f "$built/$1/Data/app.db" ]; then
    cp "$built/$1/Data/app.db" "$folder"
    python3 "$root/tests/long/pages/identity/accounts.py" "$folder/app.db" "$folder/users.csv"
    settings=(--ConnectionStrings:DefaultConnection "DataSource=$folder/app.db" --ForwardedHeaders_Enabled true)
  fi

  [ ! -d "$built/$1-sdk" ] || dotnet=("$built/$1-sdk/lib/dotnet/dotnet" --roll-forward Major)
  serve "$folder/log" "$port" env --chdir "$built/$1" "HOME=$folder" "${dotnet[@]}" \
    "$(basename "$built/$1"/*.runtimeconfig.json .runtimeconfig.json).dll" --urls "$address" "${settings[@]}" \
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
