<?php
define('WP_INSTALLING', true);
function wp_mail() {}
require 'site/wp-load.php';
require 'site/wp-admin/includes/upgrade.php';
wp_install('Notes', 'boss', 'boss@example.com', false);
update_option('can_compress_scripts', 0);
update_option('show_avatars', 0);
foreach (array_slice(file('users.csv', FILE_IGNORE_NEW_LINES), 1) as $line) {
    [$name, $password] = explode(',', $line);
    wp_insert_user(['user_login' => $name, 'user_pass' => $password, 'role' => 'author']);
}
