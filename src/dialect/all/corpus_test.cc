// Snowflake's and Databricks' files are read in dialect/all/queries_test.cc.
#include <gtest/gtest.h>

#include "dialect/all/test_corpus.h"
#include "dialect/mysql/modes.h"
#include "dialect/mysql/mysql.h"
#include "dialect/oracle/procedural/parser/program.h"
#include "dialect/tsql/procedural/batch.h"

namespace helios::sql::dialect {
namespace {

TEST(DialectCorpusTest, MySqlReadsWhatIsNotMarkedAsRefused) {
  for (const char* const name : {"mysql.sql", "mysql-precedence.sql", "mysql-refused.sql"}) {
    ReadCorpus(name, [](std::string_view text) {
      return MySql().ReadOnlyStatement(text, sql::mysql::DefaultModes()).status();
    });
  }
}

TEST(DialectCorpusTest, OracleReadsWhatIsNotMarkedAsRefused) {
  ReadCorpus("oracle.sql", [](std::string_view text) { return plsql::ReadRequest(text).status(); });
}

TEST(DialectCorpusTest, SqlServerReadsWhatIsNotMarkedAsRefused) {
  ReadCorpus("tsql.sql",
             [](std::string_view text) { return tsql::ReadBatch(text, "", "shop").status(); });
}

}  // namespace
}  // namespace helios::sql::dialect
