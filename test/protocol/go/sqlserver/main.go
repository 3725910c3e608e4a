// go-mssqldb works with the tables of the fixture tds_site.
// Prints a line for each part: its name, a tab, and "ok" or what went wrong.
package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"reflect"
	"strings"
	"time"

	mssql "github.com/microsoft/go-mssqldb"
)

func must[T any](value T, err error) T {
	check(err, nil)
	return value
}

func check(found, wanted any) {
	if !reflect.DeepEqual(found, wanted) {
		panic(fmt.Sprintf("found %v, wanted %v", found, wanted))
	}
}

func errorNumber(_ sql.Result, err error) int {
	var known mssql.Error
	if !errors.As(err, &known) {
		panic(fmt.Sprintf("no error of the server: %v", err))
	}
	return int(known.Number)
}

func number(db *sql.DB, query string) (found int) {
	check(db.QueryRow(query).Scan(&found), nil)
	return found
}

func part(name, options string, work func(*sql.DB)) {
	defer func() {
		if problem := recover(); problem != nil {
			fmt.Printf("%s\t%q\n", name, fmt.Sprint(problem))
		}
	}()
	address := "server=$DB_HOST;port=$DB_PORT;user id=$DB_USER;password=$DB_PASSWORD;"
	db := must(sql.Open("sqlserver", os.ExpandEnv(address+options)))
	defer db.Close()
	db.SetMaxOpenConns(1)
	must(db.Exec("DELETE FROM items; DELETE FROM kinds"))
	work(db)
	fmt.Printf("%s\tok\n", name)
}

func roundTrip(db *sql.DB) {
	moment := time.Date(2024, 2, 29, 1, 2, 3, 4000, time.FixedZone("", 3600))
	story := strings.Repeat("ä🍎", 5000)
	guid := mssql.UniqueIdentifier{1, 2, 3, 4, 5, 6, 7, 8, 9}
	names := "id, flag, wide, price, zoned, story, raw, guid, name"
	done := must(db.Exec("INSERT INTO kinds ("+names+") VALUES (@p1, @p2, @p3, -1.5, @p4, @p5, @p6, @p7, @p8)",
		1, true, 1e100, moment, story, []byte{0, 255}, guid, nil))
	check(must(done.RowsAffected()), int64(1))
	found := make([]any, 9)
	var foundGuid mssql.UniqueIdentifier
	check(db.QueryRow("SELECT "+names+" FROM kinds WHERE id = @id", sql.Named("id", 1)).Scan(
		&found[0], &found[1], &found[2], &found[3], &found[4], &found[5], &found[6], &foundGuid, &found[8]), nil)
	found[4], found[7] = found[4].(time.Time).UTC(), foundGuid
	check(found, []any{int64(1), true, 1e100, []byte("-1.5000000000"), moment.UTC(), story, []byte{0, 255}, guid, nil})
}

func outputs(db *sql.DB) {
	must(db.Exec("CREATE PROCEDURE go_next @n bigint OUTPUT AS BEGIN SET @n = @n + 1; RETURN 3; END"))
	var status mssql.ReturnStatus
	n := int64(41)
	must(db.Exec("go_next", sql.Named("n", sql.Out{Dest: &n}), &status))
	check([]any{n, status}, []any{int64(42), mssql.ReturnStatus(3)})
}

func transactions(db *sql.DB) {
	work := must(db.BeginTx(context.Background(), &sql.TxOptions{Isolation: sql.LevelSnapshot}))
	must(work.Exec("INSERT INTO items VALUES (1, N'gone')"))
	check(work.Rollback(), nil)
	work = must(db.Begin())
	must(work.Exec("INSERT INTO items VALUES (2, N'kept')"))
	check(errorNumber(work.Exec("INSERT INTO items VALUES (2, N'again')")), 2627)
	check(work.Commit(), nil)
	check(number(db, "SELECT id FROM items"), 2)
}

func cancel(db *sql.DB) {
	connection := must(db.Conn(context.Background()))
	defer connection.Close()
	limited, stop := context.WithCancel(context.Background())
	time.AfterFunc(100*time.Millisecond, stop)
	_, err := connection.ExecContext(limited, "SELECT n FROM slow")
	check(err, context.Canceled)
	must(connection.ExecContext(context.Background(), "SELECT 1"))
}

// The pool resets a connection before it hands it out again.
func pool(db *sql.DB) {
	must(db.Exec("CREATE TABLE #mine (a int)"))
	check(errorNumber(db.Exec("SELECT a FROM #mine")), 208)
}

func bulkLoad(db *sql.DB) {
	work := must(db.Begin())
	load := must(work.Prepare(mssql.CopyIn("kinds", mssql.BulkOptions{}, "id", "name", "price", "day")))
	for id := 0; id < 3000; id++ {
		must(load.Exec(id, "ä", "1.25", time.Date(2024, 2, 29, 0, 0, 0, 0, time.UTC)))
	}
	check(must(must(load.Exec()).RowsAffected()), int64(3000))
	check(work.Commit(), nil)
	check(number(db, "SELECT count(*) FROM kinds WHERE price = 1.25 AND day = '2024-02-29'"), 3000)
}

func main() {
	part("types", "", roundTrip)
	part("strict", "encrypt=strict;certificate=$DB_CERTIFICATE", roundTrip)
	part("outputs", "encrypt=disable", outputs)
	part("transactions", "", transactions)
	part("cancel", "encrypt=true;TrustServerCertificate=true", cancel)
	part("pool", "", pool)
	part("bulk_load", "", bulkLoad)
}
