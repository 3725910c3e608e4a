// go-ora works with the tables of the fixture oracle_site.
// Prints a line for each part: its name, a tab, and "ok" or what went wrong.
package main

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"reflect"
	"strconv"
	"strings"
	"time"

	ora "github.com/sijms/go-ora/v2"
	"github.com/sijms/go-ora/v2/network"
)

const insert = "INSERT INTO items VALUES (:1, :2)"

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
	var known *network.OracleError
	if !errors.As(err, &known) {
		panic(fmt.Sprintf("no error of the server: %v", err))
	}
	return known.ErrCode
}

func part(name string, options map[string]string, work func(*sql.DB)) {
	defer func() {
		if problem := recover(); problem != nil {
			fmt.Printf("%s\t%q\n", name, fmt.Sprint(problem))
		}
	}()
	port := must(strconv.Atoi(os.Getenv("DB_PORT")))
	url := ora.BuildUrl(os.Getenv("DB_HOST"), port, "helios", os.Getenv("DB_USER"), os.Getenv("DB_PASSWORD"), options)
	db := must(sql.Open("oracle", url))
	db.SetMaxOpenConns(1)
	defer db.Close()
	check(db.Ping(), nil)
	must(db.Exec("DELETE FROM items"))
	must(db.Exec("DELETE FROM kinds"))
	work(db)
	fmt.Printf("%s\tok\n", name)
}

func roundTrip(db *sql.DB) {
	moment := time.Date(2024, 2, 29, 1, 2, 3, 4000, time.FixedZone("", 3600))
	names := "id, amount, price, name, zoned, moment, code"
	done := must(db.Exec("INSERT INTO kinds ("+names+") VALUES (:1, :2, :3, :4, :5, :6, :7)",
		1, int64(1)<<62, -12.5, ora.NVarChar("grüße"), moment, moment, nil))
	check(must(done.RowsAffected()), int64(1))
	var id, amount int64
	var price float64
	var name string
	var zoned, plain time.Time
	var code sql.NullString
	check(db.QueryRow("SELECT "+names+" FROM kinds WHERE id = :id", sql.Named("id", 1)).Scan(
		&id, &amount, &price, &name, &zoned, &plain, &code), nil)
	check([]any{id, amount, price, name, zoned.UTC(), plain.UTC(), code.Valid},
		[]any{int64(1), int64(1) << 62, -12.5, "grüße", moment.UTC(), moment.UTC(), false})
}

func fetch(db *sql.DB) {
	query := must(db.Prepare("SELECT n FROM numbers WHERE n <= :1 ORDER BY n"))
	defer query.Close()
	for _, count := range []int{10000, 0, 25, 3} {
		rows, last := must(query.Query(count)), 0
		for rows.Next() {
			wanted := last + 1
			check(rows.Scan(&last), nil)
			check(last, wanted)
		}
		check([]any{rows.Err(), last}, []any{nil, count})
	}
}

func arrays(db *sql.DB) {
	load := must(db.Prepare(insert))
	defer load.Close()
	for _, first := range []int{1, 4} {
		check(must(must(load.Exec([]int{first, first + 1, first + 2}, []string{"a", "b", "c"})).RowsAffected()), int64(3))
	}
	check(errorNumber(db.Exec(insert, []int{8, 1}, []string{"a", "b"})), 1)
}

func lobs(db *sql.DB) {
	story, picture := strings.Repeat("ä€", 50000), bytes.Repeat([]byte{0, 255, 7}, 50000)
	statement := "INSERT INTO kinds (story, id, picture) VALUES (:1, :2, :3)"
	must(db.Exec(statement, story, 1, picture))
	must(db.Exec(statement, ora.Clob{String: story, Valid: true}, 2, ora.Blob{Data: picture}))
	for _, id := range []int{1, 2} {
		var foundStory string
		var foundPicture []byte
		check(db.QueryRow("SELECT story, picture FROM kinds WHERE id = :1", id).Scan(&foundStory, &foundPicture), nil)
		check([]bool{foundStory == story, bytes.Equal(foundPicture, picture)}, []bool{true, true})
	}
}

func outputs(db *sql.DB) {
	var name string
	returning := must(db.Prepare(insert + " RETURNING name INTO :3"))
	defer returning.Close()
	for id, given := range []string{"ä", "b", "longer"} {
		must(returning.Exec(id+1, given, ora.Out{Dest: &name, Size: 20}))
		check(name, given)
	}
	block := must(db.Prepare("BEGIN :1 := :2; END;"))
	defer block.Close()
	for _, given := range []int{1, 2} {
		var found int
		must(block.Exec(sql.Out{Dest: &found}, given))
		check(found, given)
	}
	var cursor ora.RefCursor
	must(db.Exec("BEGIN OPEN :1 FOR SELECT id, name FROM items WHERE id = 1; END;", sql.Out{Dest: &cursor}))
	rows, id := must(cursor.Query()), 0
	check([]any{rows.Next_(), rows.Scan(&id, &name)}, []any{true, nil})
	check([]any{id, rows.Next_()}, []any{1, false})
}

// The driver sends IN OUT binds again, leaves OUT binds out, and does not say which are which.
func nullAtFirst(db *sql.DB) {
	add := must(db.Prepare("BEGIN :1 := NVL(:1, 100) + :2; END;"))
	defer add.Close()
	for _, given := range []sql.NullInt64{{}, {Int64: 5, Valid: true}, {}} {
		wanted := map[bool]int64{false: 101, true: 6}[given.Valid]
		must(add.Exec(sql.Out{Dest: &given, In: true}, 1))
		check(given.Int64, wanted)
	}
	grow := must(db.Prepare("BEGIN :1 := :1 || 'x'; END;"))
	defer grow.Close()
	var text sql.NullString
	for _, wanted := range []string{"x", "xx", "xxx"} {
		must(grow.Exec(ora.Out{Dest: &text, Size: 20, In: true}))
		check(text.String, wanted)
	}
	const both = "BEGIN :1 := 7; :2 := NVL(:2, 0) + 1; END;"
	mixed := must(db.Prepare(both))
	defer mixed.Close()
	var out, sum sql.NullInt64
	binds := []any{sql.Out{Dest: &out}, sql.Out{Dest: &sum, In: true}}
	must(mixed.Exec(binds...))
	check(errorNumber(mixed.Exec(binds...)), 3115)
	must(db.Exec(both, binds...))
	check([]int64{out.Int64, sum.Int64}, []int64{7, 2})
}

func transactions(db *sql.DB) {
	for id, end := range []func(*sql.Tx) error{(*sql.Tx).Rollback, (*sql.Tx).Commit} {
		work := must(db.Begin())
		must(work.Exec(insert, id, "a"))
		check(errorNumber(work.Exec(insert, id, "a")), 1)
		check(errorNumber(work.Exec("SELEKT :1", 1)), 900)
		check(end(work), nil)
	}
	again := must(db.Prepare(insert))
	defer again.Close()
	for _, id := range []int{1, 2} {
		check(errorNumber(again.Exec(id, "a")), 1)
		must(again.Exec(id+1, "a"))
	}
	var first int
	check(db.QueryRow("SELECT MIN(id) FROM items").Scan(&first), nil)
	check(first, 1)
}

func cancel(db *sql.DB) {
	link := must(db.Conn(context.Background()))
	defer link.Close()
	limited, stop := context.WithCancel(context.Background())
	time.AfterFunc(300*time.Millisecond, stop)
	if _, err := link.QueryContext(limited, "SELECT n FROM slow"); !errors.Is(err, context.Canceled) {
		check(errorNumber(nil, err), 1013)
	}
	link.Close()
	check(db.Ping(), nil)
}

func main() {
	part("types", nil, roundTrip)
	part("tls", map[string]string{"SSL": "true", "SSL VERIFY": "false"}, roundTrip)
	part("fetch", nil, fetch)
	part("arrays", nil, arrays)
	part("lobs", nil, lobs)
	part("locators", map[string]string{"LOB FETCH": "stream"}, lobs)
	part("outputs", nil, outputs)
	part("null_at_first", nil, nullAtFirst)
	part("transactions", nil, transactions)
	part("timeout", nil, cancel)
}
