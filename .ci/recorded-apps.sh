# shellcheck shell=bash
# Further applications for page-apps.sh, whose pages need scripts. Source that first. $work/kit is tests/recordings with its packages.
apps+=(wordpress spa)
kit="${work:?}/kit"

# unpack PACKAGE…: extracts Debian packages here, because installing them would set up a web server.
unpack() {
  local package
  apt-get -qq download "$@" 2>>log
  for package in *.deb; do dpkg --extract "$package" .; done
}

start_wordpress() {
  local database
  database="$(free_ports 1)"
  install_missing php=php-cli '/usr/lib/php/*/mysqli.so=php-mysql' mariadbd=mariadb-server
  unpack wordpress wordpress-theme-twentytwentythree libjs-underscore

  # Some of its links lead to packages that these visits don't need.
  cp -rL usr/share/wordpress site 2>>log || :
  sed "s/@PORT@/$1/" "$kit/wordpress/wp-config.php" >site/wp-config.php
  mariadb-install-db --no-defaults --datadir="$PWD/data" --auth-root-authentication-method=normal >>log 2>&1
  serve log "$database" mariadbd --no-defaults --datadir="$PWD/data" --socket="$PWD/socket" --user="$(id -un)" \
    --bind-address=127.0.0.1 --port="$database"
  mariadb --socket=socket --user=root --execute 'create database wordpress'
  php "$kit/wordpress/install.php" >>log 2>&1
  serve log "$1" php -d opcache.enable_cli=1 -S "127.0.0.1:$1" -t site
}

stored_wordpress() {
  mariadb --socket=socket --user=root --skip-column-names wordpress --execute "select concat(user_login, '|', post_title)
    from wp_posts join wp_users u on u.id = post_author where post_status = 'publish' and post_type = 'post'"
}

start_spa() { serve log "$1" node "$kit/spa/server.mjs" "$1" "$(free_ports 1)"; }

# The recorded visit goes on to open an issue in the new repository.
stored_gitea() { sqlite3 data/gitea.db 'select owner_name, i.name from issue i join repository r on r.id = repo_id'; }
