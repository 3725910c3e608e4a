<?php
// Does with an installed WordPress what plugins and themes do.

require __DIR__ . '/../parts.php';
require ABSPATH . 'wp-load.php';
require ABSPATH . 'wp-admin/includes/upgrade.php';

/** WordPress notes a statement that fails, and goes on. */
function wordpress_part(string $name, callable $work): void {
    part($name, function () use ($work) {
        $GLOBALS['EZSQL_ERROR'] = [];
        $work();
        // dbDelta() learns from an error that a table is missing.
        $is_fault = fn (array $error) => !str_starts_with($error['query'], 'DESCRIBE');
        check(array_filter($GLOBALS['EZSQL_ERROR'], $is_fault), []);
    });
}

function titles(array $query): array {
    $query += ['post_type' => 'book', 'orderby' => 'title', 'order' => 'ASC'];
    return array_column((new WP_Query($query))->posts, 'post_title');
}

register_post_type('book', ['public' => true, 'taxonomies' => ['post_tag']]);
foreach ([['A', 9, '2021-03-04', 'red'], ['B', 10, '2022-03-15', 'blue'], ['C', 100, '2022-11-06', 'red']] as $book) {
    wp_insert_post([
        'post_type' => 'book', 'post_status' => 'publish', 'post_title' => $book[0],
        'post_date' => "$book[2] 10:00:00", 'tags_input' => [$book[3]],
        'meta_input' => ['pages' => $book[1], 'due' => $book[2]],
    ]);
}

wordpress_part('meta_queries', function () {
    check(titles(['meta_key' => 'pages', 'orderby' => 'meta_value_num', 'order' => 'DESC']), ['C', 'B', 'A']);
    check(titles(['meta_key' => 'pages', 'orderby' => 'meta_value']), ['B', 'C', 'A']);
    $between = ['key' => 'pages', 'value' => [10, 200], 'compare' => 'BETWEEN', 'type' => 'NUMERIC'];
    $early = ['key' => 'due', 'value' => '2022-01-01', 'compare' => '<', 'type' => 'DATE'];
    check(titles(['meta_query' => [$between]]), ['B', 'C']);
    check(titles(['meta_query' => ['relation' => 'OR', $early, ['key' => 'pages', 'value' => '100']]]), ['A', 'C']);
    check(titles(['meta_query' => [['key' => 'pages', 'value' => '^10+$', 'compare' => 'REGEXP']]]), ['B', 'C']);
    check(titles(['meta_query' => [['key' => 'lent', 'compare' => 'NOT EXISTS']]]), ['A', 'B', 'C']);
});

wordpress_part('dates_and_terms', function () {
    check(titles(['year' => 2022, 'monthnum' => 3]), ['B']);
    check(titles(['date_query' => [['dayofweek' => 1, 'hour' => 10, 'minute' => 0]]]), ['C']);
    check(titles(['date_query' => [['year' => 2021, 'week' => 9]]]), ['A']);
    check(titles(['tag' => 'red']), ['A', 'C']);
    check(titles(['tag__not_in' => [get_term_by('name', 'RED', 'post_tag')->term_id]]), ['B']);
    check(substr_count(wp_get_archives(['post_type' => 'book', 'echo' => false]), '<li>'), 3);
    check(substr_count(wp_get_archives(['post_type' => 'book', 'type' => 'weekly', 'echo' => false]), '<li>'), 3);
    check(str_contains(get_calendar(true, false), '<table'), true);
});

wordpress_part('pages_of_results', function () {
    $query = new WP_Query(['post_type' => 'book', 'posts_per_page' => 2, 'paged' => 2]);
    check([$query->post_count, $query->found_posts], [1, 3]);
    $ids = array_column(get_posts(['post_type' => 'book']), 'ID');
    check(titles(['post__in' => $ids, 'orderby' => 'post__in']), ['C', 'B', 'A']);
    check(count_users()['avail_roles']['administrator'], 1);
});

wordpress_part('random_order', function () {
    check(count(titles(['orderby' => 'rand'])), 3);
    check(count(titles(['orderby' => 'RAND(7)'])), 3);
});

wordpress_part('options', function () {
    global $wpdb;
    update_option('colors', ['🍎' => 'red']);
    set_transient('old', 1, 100);
    update_option('_transient_timeout_old', 1);
    // A DELETE of two rows of one table, through a join with itself.
    delete_expired_transients(true);
    wp_cache_flush();
    check(get_option('COLORS'), ['🍎' => 'red']);
    check($wpdb->get_col("SELECT option_name FROM $wpdb->options WHERE option_name LIKE '\\_transient%\\_old'"), []);
});

wordpress_part('own_tables', function () {
    global $wpdb;
    $table = fn (string $more) => "CREATE TABLE wp_loans (
        id bigint(20) unsigned NOT NULL AUTO_INCREMENT,
        due datetime NOT NULL DEFAULT '0000-00-00 00:00:00',
        $more,
        PRIMARY KEY  (id),
        KEY reader (reader(10))
    ) {$wpdb->get_charset_collate()};";
    check(count(dbDelta($table("reader varchar(20) NOT NULL default ''"))), 1);
    check($wpdb->insert('wp_loans', ['reader' => 'one']), 1);
    $later = $table("reader varchar(60) NOT NULL default '',\nnote text");
    check(count(dbDelta($later)), 2);
    check(dbDelta($later), []);
    check($wpdb->replace('wp_loans', ['id' => 1, 'reader' => 'two']), 2);
    check($wpdb->get_row('SELECT * FROM wp_loans', ARRAY_N), ['1', '0000-00-00 00:00:00', 'two', null]);
});

wordpress_part('nothing_to_upgrade', function () {
    check(dbDelta(wp_get_db_schema(), false), []);
});
