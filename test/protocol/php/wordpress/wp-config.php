<?php
// The settings of a site whose database the environment names.

define('DB_HOST', getenv('DB_HOST') . ':' . getenv('DB_PORT'));
define('DB_USER', getenv('DB_USER'));
define('DB_PASSWORD', '');
define('DB_NAME', getenv('DB_NAME'));
define('DB_CHARSET', 'utf8mb4');
define('DB_COLLATE', '');
$table_prefix = 'wp_';

define('WP_HTTP_BLOCK_EXTERNAL', true);
define('DISABLE_WP_CRON', true);
// WordPress would ask itself for pages, too, and the web server answers one request at a time.
$GLOBALS['wp_filter']['pre_http_request'][10][] = [
    'function' => fn () => new WP_Error('offline', 'This site makes no requests.'),
    'accepted_args' => 0,
];

require_once ABSPATH . 'wp-settings.php';
