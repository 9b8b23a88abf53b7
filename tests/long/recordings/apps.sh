# shellcheck shell=bash
# Further applications for tests/long/pages/apps.sh, whose pages need scripts. Source that first. $kit is a copy of this folder.
apps+=(wordpress spa htmx dokuwiki fossil radicale mediawiki adminer nodered)
kit="${work:?}/kit"

# unpack PACKAGE…: extracts Debian packages here, because installing them would set up a web server.
unpack() {
  local package link to
  apt-get -qq download "$@" 2>>log
  for package in *.deb; do dpkg --extract "$package" .; done

  # A link leads to what was extracted, or else to what is installed.
  find . -type l | while read -r link; do
    to="$(cd "${link%/*}" && realpath -ms "$(readlink "${link##*/}")")"
    to="${to#"$PWD"}"
    if [[ -e "$PWD$to" || -L "$PWD$to" ]]; then ln -sfn "$PWD$to" "$link"; else ln -sfn "$to" "$link"; fi
  done
}

start_mariadb() {
  local port
  port="$(free_ports 1)"
  install_missing php=php-cli '/usr/lib/php/*/mysqli.so=php-mysql' mariadbd-safe=mariadb-server # The part 'causes' installs only the core.
  quietly mariadb-install-db --no-defaults --datadir="$PWD/data" --auth-root-authentication-method=normal
  serve log "$port" mariadbd --no-defaults --datadir="$PWD/data" --socket="$PWD/socket" --user="$(id -un)" \
    --bind-address=127.0.0.1 --port="$port"
}

sql() { mariadb --socket=socket --user=root --skip-column-names --execute "$1"; }

start_wordpress() {
  start_mariadb
  unpack wordpress wordpress-theme-twentytwentythree libjs-underscore
  mv usr/share/wordpress site
  sed "s/@PORT@/$1/" "$kit/wordpress/wp-config.php" >site/wp-config.php
  sql 'create database wordpress'
  php "$kit/wordpress/install.php" >>log 2>&1
  serve log "$1" php -d opcache.enable_cli=1 -S "127.0.0.1:$1" -t site
}

stored_wordpress() {
  sql "use wordpress; select concat(user_login, '|', post_title) from wp_posts join wp_users u on u.id = post_author
    where post_status = 'publish' and post_type = 'post'"
}

start_spa() { serve log "$1" node "$kit/spa/server.mjs" "$1" "$(free_ports 1)"; }

start_htmx() { serve log "$1" node "$kit/htmx/server.mjs" "$1"; }

# The recorded visit goes on to open an issue in the new repository.
stored_gitea() { sqlite3 data/gitea.db 'select owner_name, i.name from issue i join repository r on r.id = repo_id'; }

# Two saves at the same moment find its database locked.
start_fossil() {
  local account port
  port="$(free_ports 1)"
  install_missing fossil
  export FOSSIL_HOME="$PWD"
  fossil init --admin-user boss notes.fossil >>log
  for account in user{01..20}; do
    fossil user new "$account" '' "${password:?}" -R notes.fossil --user boss
    fossil user capabilities "$account" uv -R notes.fossil --user boss >>log
  done
  serve log "$port" fossil server --localhost --nojail --port "$port" notes.fossil
  serve log "$1" node "$kit/one-at-a-time.mjs" "$1" "$port"
}

stored_fossil() {
  sqlite3 notes.fossil 'select distinct user, title from ticket join ticketchng using (tkt_id) join event on objid = tkt_rid'
}

start_radicale() {
  install_missing /usr/lib/python3/dist-packages/radicale=python3-radicale
  tail -n +2 users.csv | tr , : >accounts
  serve log "$1" /usr/bin/python3 -m radicale --config '' --server-hosts "127.0.0.1:$1" --storage-filesystem-folder "$PWD/notes" \
    --auth-type htpasswd --auth-htpasswd-filename accounts --auth-htpasswd-encryption plain
}

stored_radicale() { find notes -name .Radicale.props | cut -d / -f 3,4 | tr / '|'; }

apps+=(mudblazor)
start_mudblazor() {
  local built
  built="$(cached_app tests/long/blazor/mud tests/long/blazor/orders)"
  serve log "$1" "$built/MudOrders" --urls "http://127.0.0.1:$1" --contentRoot "$built" --accounts users.csv
}

start_dokuwiki() {
  install_missing php=php-cli '/usr/lib/php/*/xml.so=php-xml' /usr/share/php/phpseclib=php-phpseclib \
    /usr/share/php/simplepie=libphp-simplepie /usr/share/php/random_compat=php-random-compat /usr/share/php-geshi=php-geshi
  unpack dokuwiki libjs-jquery libjs-jquery-ui libjs-jquery-cookie
  echo "<?php define('DOKU_CONF', '$PWD/etc/dokuwiki/');" >usr/share/dokuwiki/inc/preload.php
  echo "<?php \$conf = ['useacl' => 1, 'updatecheck' => 0, 'savedir' => '$PWD/var/lib/dokuwiki/data'] + \$conf;" >etc/dokuwiki/local.php
  rm -f etc/dokuwiki/{acl,users}.auth.php
  touch var/lib/dokuwiki/data/meta/_dokuwiki.changes
  echo '* @user 8' >etc/dokuwiki/acl.auth.php
  printf "%s:$(printf %s "$password" | md5sum | cut -c -32):Writer:writer@example.com:user\n" user{01..20} \
    >etc/dokuwiki/users.auth.php
  serve log "$1" php -d opcache.enable_cli=1 -S "127.0.0.1:$1" -t usr/share/dokuwiki
}

stored_dokuwiki() { awk -F '\t' '{ print $5 "|" $4 "|" $1 }' var/lib/dokuwiki/data/meta/_dokuwiki.changes; }

start_mediawiki() {
  local account scripts=usr/share/mediawiki/maintenance
  install_missing php=php-cli '/usr/lib/php/*/'{xml.so=php-xml,intl.so=php-intl,mbstring.so=php-mbstring,sqlite3.so=php-sqlite3}
  unpack mediawiki mediawiki-classes
  rm usr/share/mediawiki/LocalSettings.php
  php "$scripts/install.php" --dbtype sqlite --dbpath "$PWD/notes" --server "http://127.0.0.1:$1" --scriptpath '' --skins Vector \
    --pass "$password" Notes boss >>log 2>&1
  for account in user{01..20}; do php "$scripts/createAndPromote.php" "$account" "$password" >>log 2>&1; done
  serve log "$1" php -d opcache.enable_cli=1 -S "127.0.0.1:$1" -t usr/share/mediawiki
}

stored_mediawiki() {
  sqlite3 -cmd '.timeout 9000' notes/my_wiki.sqlite 'select lower(actor_name), rc_id from recentchanges join actor on actor_id = rc_actor'
}

start_adminer() {
  local account
  start_mariadb
  unpack adminer
  touch usr/share/adminer/index.html
  sql 'create database shop; create table shop.notes (id serial primary key, title varchar(200), owner varchar(80));
    create trigger shop.own before insert on shop.notes for each row set new.owner = user()'
  for account in user{01..20}; do sql "grant all on shop.* to $account@localhost identified by '$password'"; done
  serve log "$1" php -d "mysqli.default_socket=$PWD/socket" -d "session.save_path=$PWD/notes" -d "upload_tmp_dir=$PWD/notes" \
    -S "127.0.0.1:$1" -t usr/share/adminer
}

stored_adminer() { sql "select concat(owner, '|', title) from shop.notes"; }

start_nodered() {
  link_npm . node-red@4.0.9
  serve log "$1" env "PASSWORD=$password" node_modules/.bin/node-red --settings "$kit/nodered.cjs" --userDir "$PWD/notes" --port "$1"
}

# The files of the library have no owner, so that comes from the log of requests.
stored_nodered() {
  find notes/lib/flows -type f -printf '%f\n' | while read -r file; do
    echo "$(grep -F "/${file%.json}" log | grep -o -m 1 'user[0-2][0-9]' | head -n 1)|$file"
  done
}
