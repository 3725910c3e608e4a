#include "query/engine/routines/table_use.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace helios::compute {
namespace {

std::shared_ptr<catalog::Routine> MakeRoutine(Oid oid, std::string name, std::string body,
                                              std::string language = "plpgsql") {
  auto routine = std::make_shared<catalog::Routine>();
  routine->oid = oid;
  routine->name = std::move(name);
  routine->schema = catalog::kPublicSchema;
  routine->owner = catalog::kBootstrapRole;
  routine->language = std::move(language);
  routine->body = std::move(body);
  routine->UpdateSignature();
  return routine;
}

// Whether the first of the routines may use tables.
bool MayUse(const std::vector<std::shared_ptr<catalog::Routine>>& routines) {
  catalog::Editor editor(catalog::EmptySnapshot());
  for (const auto& routine : routines) editor.Put(routine);
  const std::shared_ptr<const catalog::Snapshot> snapshot = editor.Finish(1);
  return MayUseTables(*snapshot->FindRoutine(routines[0]->oid), snapshot);
}
bool MayUse(std::string body, std::string language = "plpgsql") {
  return MayUse({MakeRoutine(20000, "f", std::move(body), std::move(language))});
}

TEST(TableUseTest, PlainExpressionsUseNone) {
  EXPECT_FALSE(MayUse("BEGIN NEW.changed := now(); RETURN NEW; END"));
  EXPECT_FALSE(
      MayUse("BEGIN IF NEW.a IS DISTINCT FROM OLD.a THEN NEW.b := 1; END IF; RETURN NEW; END"));
  EXPECT_FALSE(MayUse("BEGIN NEW.y := extract(year FROM NEW.day); RETURN NEW; END"));
  EXPECT_FALSE(
      MayUse("BEGIN IF TG_OP = 'INSERT' THEN NEW.what := 'select it''s'; END IF; RETURN NEW; END"));
  EXPECT_FALSE(MayUse("BEGIN -- select\n /* delete /* from */ t */ RETURN NEW; END"));
  EXPECT_FALSE(MayUse("BEGIN RAISE EXCEPTION 'no'; END"));
  EXPECT_FALSE(MayUse("SELECT lower($1) || E'\\' from t'", "sql"));
}

TEST(TableUseTest, StatementsMayUseSome) {
  EXPECT_TRUE(MayUse("BEGIN NEW.n := (SELECT max(n) FROM t); RETURN NEW; END"));
  EXPECT_TRUE(MayUse("DECLARE n int := count(*) FROM t; BEGIN RETURN n; END"));
  EXPECT_TRUE(MayUse("BEGIN EXECUTE 'x'; RETURN NEW; END"));
  EXPECT_TRUE(MayUse("BEGIN Insert INTO log VALUES (1); RETURN NEW; END"));
  EXPECT_TRUE(MayUse("BEGIN RAISE NOTICE 'row'; RETURN NEW; END"));
  EXPECT_TRUE(MayUse("SELECT count(*) FROM t", "sql"));
  EXPECT_TRUE(MayUse("SELECT (SELECT 1)", "sql"));
}

TEST(TableUseTest, CalledRoutinesCount) {
  const auto caller = MakeRoutine(20000, "f", "BEGIN RETURN g($1); END");
  EXPECT_TRUE(MayUse({caller, MakeRoutine(20001, "g", "SELECT count(*) FROM t", "sql")}));
  EXPECT_FALSE(MayUse({caller, MakeRoutine(20001, "g", "BEGIN RETURN f($1) + 1; END")}));
}

}  // namespace
}  // namespace helios::compute
