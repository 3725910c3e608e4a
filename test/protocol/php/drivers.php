<?php
// PDO and mysqli work with the tables of mysql_kinds.sql.

require __DIR__ . '/parts.php';

const ROW = [
    'flag' => 1, 'tiny' => 255, 'medium' => -8388608, 'big' => PHP_INT_MIN, 'huge' => PHP_INT_MAX,
    'price' => '12345678901234567890.0123456789', 'single' => 0.5, 'wide' => 1e100,
    'day' => '2024-02-29', 'moment' => '2024-02-29 01:02:03.000004', 'stamp' => '2024-02-29 01:02:03.500',
    'span' => '-100:02:03.000004', 'code' => 'ab', 'name' => "it's \\ \"🍎\"", 'story' => '',
    'raw' => "\0\xff'", 'picture' => null, 'state' => 'paid', 'tags' => 'a,c', 'doc' => '{"a": [1, null]}',
];

function open_pdo(bool $emulates): PDO {
    $address = sprintf('host=%s;port=%s;dbname=%s', getenv('DB_HOST'), getenv('DB_PORT'), getenv('DB_NAME'));
    return new PDO("mysql:$address;charset=utf8mb4", getenv('DB_USER'), '', [PDO::ATTR_EMULATE_PREPARES => $emulates]);
}

function open_mysqli(): mysqli {
    $link = new mysqli(getenv('DB_HOST'), getenv('DB_USER'), '', getenv('DB_NAME'), (int) getenv('DB_PORT'));
    $link->set_charset('utf8mb4');
    $link->query('DELETE FROM items');
    return $link;
}

function insert_row(): string {
    return sprintf('INSERT INTO kinds (%s) VALUES (?%s)', implode(',', array_keys(ROW)), str_repeat(',?', count(ROW) - 1));
}

function select_row(): string {
    return sprintf('SELECT %s FROM kinds WHERE id = ?', implode(',', array_keys(ROW)));
}

foreach (['pdo_texts' => true, 'pdo_binary' => false] as $name => $emulates) {
    part($name, function () use ($emulates) {
        $pdo = open_pdo($emulates);
        $pdo->prepare(insert_row())->execute(array_values(ROW));
        $id = $pdo->lastInsertId();
        $select = $pdo->prepare(select_row() . ' LIMIT ?');
        $select->bindValue(1, $id);
        $select->bindValue(2, 1, PDO::PARAM_INT);
        $select->execute();
        check($select->fetchAll(PDO::FETCH_ASSOC), [ROW]);
    });
}

part('pdo_transactions', function () {
    $pdo = open_pdo(false);
    $pdo->beginTransaction();
    $insert = $pdo->prepare('INSERT INTO items (name) VALUES (:name)');
    $insert->execute(['name' => 'fig']);
    check(array_slice(failure(fn () => $insert->execute(['name' => 'FIG']))->errorInfo, 0, 2), ['23000', 1062]);
    check([$pdo->inTransaction(), $pdo->query('SELECT count(*) FROM items')->fetchColumn()], [true, 1]);
    $pdo->rollBack();
    check($pdo->query('SELECT count(*) FROM items')->fetchColumn(), 0);
    // PDO reads from the server's status that a definition has ended the transaction.
    $pdo->beginTransaction();
    $pdo->exec('CREATE TABLE later (a INT)');
    check($pdo->inTransaction(), false);
});

part('mysqli_types', function () {
    $link = open_mysqli();
    $link->execute_query(insert_row(), array_values(ROW));
    check($link->execute_query(select_row(), [$link->insert_id])->fetch_assoc(), ROW);
    $insert = $link->prepare('INSERT INTO kinds (big, wide, picture) VALUES (?, ?, ?)');
    [$big, $wide, $picture] = [7, 0.25, null];
    $insert->bind_param('idb', $big, $wide, $picture);
    foreach ([1, 2, 3] as $_) $insert->send_long_data(2, str_repeat("\0\xfe", 50000));
    $insert->execute();
    $found = $link->query("SELECT big, wide, length(picture) FROM kinds WHERE id = $insert->insert_id");
    check($found->fetch_row(), ['7', '0.25', '300000']);
});

part('mysqli_columns', function () {
    $fields = open_mysqli()->query('SELECT k.id AS n, flag, price, name, picture, state FROM kinds k')->fetch_fields();
    check([$fields[0]->name, $fields[0]->orgname, $fields[0]->table, $fields[0]->orgtable], ['n', 'id', 'k', 'kinds']);
    $flags = MYSQLI_PRI_KEY_FLAG | MYSQLI_AUTO_INCREMENT_FLAG | MYSQLI_UNSIGNED_FLAG | MYSQLI_NOT_NULL_FLAG;
    check($fields[0]->flags & $flags, $flags);
    check(array_column($fields, 'type'), [
        MYSQLI_TYPE_LONG, MYSQLI_TYPE_TINY, MYSQLI_TYPE_NEWDECIMAL, MYSQLI_TYPE_VAR_STRING, MYSQLI_TYPE_BLOB,
        MYSQLI_TYPE_STRING,
    ]);
    check(array_column($fields, 'length'), [10, 1, 32, 160, 4294967295, 16]);
});

part('mysqli_counts_and_warnings', function () {
    $link = open_mysqli();
    $link->query("INSERT INTO items (name, stock) VALUES ('fig', 1), ('plum', 2)");
    check($link->info, 'Records: 2  Duplicates: 0  Warnings: 0');
    $link->query('UPDATE items SET stock = 2');
    check([$link->affected_rows, $link->info], [1, 'Rows matched: 2  Changed: 1  Warnings: 0']);
    $link->query("INSERT IGNORE INTO items (name) VALUES ('fig')");
    check([$link->affected_rows, $link->warning_count, $link->get_warnings()->errno], [0, 1, 1062]);
    $error = failure(fn () => $link->query('INSERT INTO orders (item) VALUES (0)'));
    check([$error->getCode(), $error->getSqlState()], [1452, '23000']);
});

part('mysqli_several_results', function () {
    $link = open_mysqli();
    $link->query('CREATE PROCEDURE twice(IN n INT, OUT more INT) BEGIN SELECT n; SELECT n * 2; SET more = n + 1; END');
    $link->multi_query('CALL twice(4, @more); SELECT @more');
    $found = [];
    do {
        if ($result = $link->store_result()) $found[] = $result->fetch_column();
    } while ($link->next_result());
    check($found, ['4', '8', '5']);
});

part('mysqli_change_of_user', function () {
    $link = open_mysqli();
    $link->query('SET @kept = 1');
    $link->query('CREATE TEMPORARY TABLE scratch (a INT)');
    $link->begin_transaction();
    $link->query("INSERT INTO items (name) VALUES ('fig')");
    $link->change_user(getenv('DB_USER'), '', getenv('DB_NAME'));
    check($link->query('SELECT @kept, count(*) FROM items')->fetch_row(), [null, '0']);
    check(failure(fn () => $link->query('SELECT * FROM scratch'))->getCode(), 1146);
});
