<?php
// Runs the parts of a program. Prints a line for each: its name, a tab, and "ok" or what went wrong.

function part(string $name, callable $work): void {
    try {
        $work();
        echo "$name\tok\n";
    } catch (Throwable $error) {
        echo "$name\t", strtr((string) $error, "\n\t", '  '), "\n";
    }
}

function check(mixed $found, mixed $wanted): void {
    if ($found !== $wanted) {
        throw new Exception('found ' . var_export($found, true) . ', wanted ' . var_export($wanted, true));
    }
}

/** Returns the exception that `$work` must throw. */
function failure(callable $work): Exception {
    try {
        $work();
    } catch (Exception $error) {
        return $error;
    }
    throw new Exception('no error');
}
