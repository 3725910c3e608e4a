// go-sql-driver/mysql works with the tables of mysql_kinds.sql.
// Prints a line for each part: its name, a tab, and "ok" or what went wrong.
package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math"
	"os"
	"reflect"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"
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
	var known *mysql.MySQLError
	if !errors.As(err, &known) {
		panic(fmt.Sprintf("no error of the server: %v", err))
	}
	return int(known.Number)
}

func part(name, options string, work func(*sql.DB)) {
	defer func() {
		if problem := recover(); problem != nil {
			fmt.Printf("%s\t%q\n", name, fmt.Sprint(problem))
		}
	}()
	db := must(sql.Open("mysql", os.ExpandEnv("$DB_USER@tcp($DB_HOST:$DB_PORT)/$DB_NAME?parseTime=true&")+options))
	defer db.Close()
	work(db)
	fmt.Printf("%s\tok\n", name)
}

func roundTrip(db *sql.DB) {
	moment := time.Date(2024, 2, 29, 1, 2, 3, 4000, time.UTC)
	names := "flag, tiny, big, price, single, wide, moment, span, name, raw, state, story"
	values := []any{
		true, uint8(255), int64(math.MinInt64), "12345678901234567890.0123456789", float32(0.5), 1e100, moment,
		"-100:02:03.000004", `it's \ "🍎"`, []byte{0, 255, '\''}, "paid", sql.NullString{},
	}
	marks := strings.Repeat(", ?", len(values))[2:]
	id := must(must(db.Exec("INSERT INTO kinds ("+names+") VALUES ("+marks+")", values...)).LastInsertId())
	var places []any
	for _, value := range values {
		places = append(places, reflect.New(reflect.TypeOf(value)).Interface())
	}
	check(db.QueryRow("SELECT "+names+" FROM kinds WHERE id = ? AND moment = ?", id, moment).Scan(places...), nil)
	for i, place := range places {
		check(reflect.ValueOf(place).Elem().Interface(), values[i])
	}
}

func unsigned(db *sql.DB) {
	var found uint64
	must(db.Exec("INSERT INTO kinds (huge) VALUES (?)", uint64(math.MaxUint64)))
	check(db.QueryRow("SELECT huge FROM kinds WHERE huge > ?", uint64(math.MaxInt64)).Scan(&found), nil)
	check(found, uint64(math.MaxUint64))
}

func columns(db *sql.DB) {
	rows := must(db.Query("SELECT id, flag, medium, huge, price, bits, stamp, yr, code, name, raw, state, tags FROM kinds"))
	defer rows.Close()
	var names []string
	for _, column := range must(rows.ColumnTypes()) {
		names = append(names, column.DatabaseTypeName())
	}
	check(strings.Join(names, ","),
		"UNSIGNED INT,TINYINT,MEDIUMINT,UNSIGNED BIGINT,DECIMAL,BIT,TIMESTAMP,YEAR,CHAR,VARCHAR,VARBINARY,ENUM,SET")
}

func transactions(db *sql.DB) {
	const insert = "INSERT INTO items (name) VALUES (?)"
	reader := must(db.BeginTx(context.Background(), &sql.TxOptions{Isolation: sql.LevelRepeatableRead, ReadOnly: true}))
	defer reader.Rollback()
	count := func(row *sql.Row) (found int) {
		check(row.Scan(&found), nil)
		return found
	}
	check(count(reader.QueryRow("SELECT count(*) FROM items")), 0)
	writer := must(db.Begin())
	defer writer.Rollback()
	must(writer.Exec(insert, "fig"))
	check(errorNumber(writer.Exec(insert, "Fig")), 1062)
	check(writer.Commit(), nil)
	check(count(reader.QueryRow("SELECT count(*) FROM items")), 0)
	check(errorNumber(reader.Exec(insert, "plum")), 1792)
	check(count(db.QueryRow("SELECT count(*) FROM items")), 1)
}

// The driver sends a value in pieces if it is long beside the limit for packets.
func longValues(db *sql.DB) {
	story := strings.Repeat("ü", 100000)
	id := must(must(db.Exec("INSERT INTO kinds (story) VALUES (?)", story)).LastInsertId())
	var found string
	check(db.QueryRow("SELECT story FROM kinds WHERE id = ?", id).Scan(&found), nil)
	check(found == story, true)
}

func severalResults(db *sql.DB) {
	rows := must(db.Query("SELECT 1; DO 2; SELECT 3 UNION SELECT 4 ORDER BY 1"))
	defer rows.Close()
	var found []int
	for more := true; more; more = rows.NextResultSet() {
		for rows.Next() {
			found = append(found, 0)
			check(rows.Scan(&found[len(found)-1]), nil)
		}
	}
	check(found, []int{1, 3, 4})
}

func main() {
	part("texts", "interpolateParams=true", roundTrip)
	part("binary", "tls=preferred&maxAllowedPacket=0", roundTrip)
	part("unsigned", "", unsigned)
	part("columns", "", columns)
	part("transactions", "", transactions)
	part("long_values", "maxAllowedPacket=4096", longValues)
	part("several_results", "multiStatements=true", severalResults)
}
