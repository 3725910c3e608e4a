#include "tools/importer/mysql/migration.h"

#include <cstdlib>

#include "common/sys/clock.h"
#include "tools/importer/mysql/applier.h"
#include "tools/importer/mysql/checks.h"
#include "tools/importer/mysql/contents.h"
#include "tools/importer/mysql/schema.h"

namespace helios::importer::mysql {

namespace {

using Stage = Journal::Stage;

Error NotReady() { return Error(ErrorCode::kObjectNotInPrerequisiteState); }

// The stages of an import. Each can be repeated after the process has died in it.
class Migration {
 public:
  explicit Migration(const Order& order) : order_(order) {}

  Status Run() {
    HELIOS_TRY(ConnectTarget());
    if (order_.action == Action::kAbandon) return Abandon();
    HELIOS_TRY(ConnectSource());
    if (order_.action == Action::kCheck) return Check();
    if (journal_.stage == Stage::kSwitching) HELIOS_TRY(TakeSwitchBack());
    if (order_.action != Action::kCompare && journal_.stage < Stage::kFollowing) HELIOS_TRY(Copy());
    HELIOS_TRY(target_->Run("USE " + QuoteName(database())));
    if (order_.action == Action::kCompare) return Compare();
    if (journal_.stage != Stage::kDone) HELIOS_TRY(Follow());
    if (journal_.stage == Stage::kDone)
      console_.Say("The import is done: point the clients to the target.");
    return Status::Ok();
  }

 private:
  const std::string& database() const { return from_.database; }
  bool follows() const { return order_.action != Action::kCopyOnly && !order_.checks_for_copy; }
  Status Note(Stage stage) {
    journal_.stage = stage;
    return journal_.Save(*target_);
  }

  Status ConnectTarget() {
    HELIOS_TRY(ReadAddress(order_.source, &from_));
    if (database().empty())
      return NotReady()
          .Message("the source names no database")
          .Hint("Write it as mysql://USER@HOST/DATABASE.");
    Address to{.user = order_.user.empty() ? "helios" : order_.user};
    if (!order_.host.empty()) to.host = order_.host;
    if (!order_.port.empty()) to.port = order_.port;
    if (IsMySqlAddress(order_.database)) {
      HELIOS_TRY(ReadAddress(order_.database, &to));
    } else {
      to.database = order_.database;
    }
    if (!to.database.empty() && to.database != database())
      return NotReady().Message(
          "a database of MySQL keeps its name: its programs may have that in their texts");
    HELIOS_TRY(target_, Client::Connect("target", &to, !order_.never_asks_password));
    HELIOS_TRY(const std::string product, target_->Value("SELECT @@version_comment"));
    if (!product.contains("HeliosDB"))
      return NotReady()
          .Message("the target is no HeliosDB")
          .Hint("-h and -p name its port for MySQL's clients.");
    HELIOS_TRY(journal_, Journal::Open(*target_, database()));
    return Status::Ok();
  }

  Status ConnectSource() {
    HELIOS_TRY(source_, Client::Connect("source", &from_, !order_.never_asks_password));
    HELIOS_TRY(source_->Run(fmt::format(
        "USE {}; SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ; SET lock_wait_timeout = "
        "{}",
        QuoteName(database()), std::max<int64_t>(1, order_.pause_us_max / sys::kMicrosPerSecond))));
    HELIOS_TRY(const std::string server,
               source_->Value(source_->is_mariadb()
                                  ? "SELECT CONCAT_WS(' ', @@server_id, @@hostname, @@datadir)"
                                  : "SELECT @@server_uuid"));
    if (journal_.stage != Stage::kNone && server != journal_.source)
      return NotReady().Message("the import of database {} began at another server", database());
    journal_.source = server;
    HELIOS_TRY(tables_, ListTables(*source_));
    return Status::Ok();
  }

  Status Check() {
    HELIOS_TRY(std::vector<std::string> obstacles,
               FindObstacles(*source_, *target_, database(), follows()));
    HELIOS_TRY(const auto objects, ListTargetObjects());
    if (journal_.stage == Stage::kNone && !objects.empty())
      obstacles.push_back(fmt::format("Database {} is not empty at the target.", database()));
    for (const std::string& obstacle : obstacles) console_.Say(obstacle);
    if (!obstacles.empty())
      return NotReady().Message("the check has found {}",
                                Counted(std::ssize(obstacles), "obstacle"));
    console_.Say("Nothing is in the way.");
    return Status::Ok();
  }

  Result<std::vector<Definition>> ListTargetObjects() {
    HELIOS_TRY(const auto rows,
               target_->Rows(fmt::format(
                   "SELECT IF(table_type = 'VIEW', 'VIEW', 'TABLE'), table_name FROM "
                   "information_schema.tables WHERE table_schema = {0} UNION ALL SELECT "
                   "routine_type, routine_name FROM information_schema.routines WHERE "
                   "routine_schema = {0} UNION ALL SELECT 'EVENT', event_name FROM "
                   "information_schema.events WHERE event_schema = {0} ORDER BY 1 DESC",
                   QuoteText(database()))));
    std::vector<Definition> objects;
    objects.reserve(rows.size());
    for (const auto& row : rows) objects.push_back({row.at(0), row.at(1)});
    return objects;
  }

  // The database stays, with the rights that were granted on it.
  Status EmptyTarget() {
    HELIOS_TRY(const auto objects, ListTargetObjects());
    if (objects.empty()) return Status::Ok();
    HELIOS_TRY(target_->Run("SET foreign_key_checks = 0; USE " + QuoteName(database())));
    HELIOS_TRY(Drop(*target_, objects));
    return target_->Run("SET foreign_key_checks = 1").status();
  }

  Result<Position> SourcePosition() {
    HELIOS_TRY(const std::vector<std::string> status, ReadBinlogStatus(*source_));
    return Position{status[0], std::strtoull(status[1].c_str(), nullptr, 10)};
  }

  // Writers wait for a moment, so that the snapshot has what lies before the position, and no more.
  Result<Position> BeginSnapshot(bool needs_position) {
    Position position;
    if (needs_position) HELIOS_TRY(source_->Run("FLUSH TABLES WITH READ LOCK"));
    HELIOS_TRY(source_->Run("START TRANSACTION WITH CONSISTENT SNAPSHOT"));
    if (!needs_position) return position;
    HELIOS_TRY(position, SourcePosition());
    HELIOS_TRY(source_->Run("UNLOCK TABLES"));
    return position;
  }

  Status DefineAll(const std::vector<Definition>& definitions) {
    HELIOS_TRY(const std::vector<std::string> refused, Define(*target_, definitions));
    return refused.empty() ? Status::Ok() : NotReady().Message("{}", refused[0]);
  }

  Status Copy() {
    HELIOS_TRY(Check());
    HELIOS_TRY(target_->Run("CREATE DATABASE IF NOT EXISTS " + QuoteName(database())));
    HELIOS_TRY(Note(Stage::kCopying));
    HELIOS_TRY(EmptyTarget());
    HELIOS_TRY(journal_.position, BeginSnapshot(follows()));
    HELIOS_TRY(tables_, ListTables(*source_));
    HELIOS_TRY(const Schema schema, ReadSchema(*source_));
    HELIOS_TRY(CreateDatabase(*target_, database(), schema));
    HELIOS_TRY(DefineAll(schema.passive));
    HELIOS_TRY(CopyRows(*source_, *target_, tables_, console_));
    if (!follows()) {
      HELIOS_TRY(CompareRows(*source_, *target_, tables_, console_));
      HELIOS_TRY(DefineAll(schema.active));
    }
    HELIOS_TRY(source_->Run("COMMIT"));
    return Note(follows() ? Stage::kFollowing : Stage::kDone);
  }

  Status ApplyUntil(const Position& end) {
    if (end < journal_.position)
      return NotReady()
          .Message("the source's binlog has lost changes that the target has")
          .Hint("Run the import with --abandon, and begin again.");
    if (applier_ == nullptr) {
      HELIOS_TRY(std::unique_ptr<Client> binlog,
                 Client::Connect("source", &from_, /*may_ask_password=*/false));
      HELIOS_TRY(binlog->OpenBinlog(journal_.position.file, journal_.position.offset));
      applier_ = std::make_unique<Applier>(std::move(binlog), *target_, tables_, journal_);
    }
    return applier_->ApplyUntil(end);
  }

  // Until what the source writes meanwhile takes only a moment.
  Status CatchUp() {
    constexpr int64_t kMomentUs = 100'000;
    while (true) {
      const int64_t start_us = NowUs();
      HELIOS_TRY(const Position end, SourcePosition());
      HELIOS_TRY(ApplyUntil(end));
      console_.Show("Following", std::nullopt, DurationText(NowUs() - start_us) + " behind");
      if (NowUs() - start_us < kMomentUs) return CheckInterrupt();
    }
  }

  // The target stops at the source's snapshot.
  Status Compare() {
    const bool is_following = journal_.stage == Stage::kFollowing;
    HELIOS_TRY(const Position position, BeginSnapshot(is_following));
    if (is_following) HELIOS_TRY(ApplyUntil(position));
    applier_.reset();  // The source would not wait so long for its reader.
    HELIOS_TRY(CompareRows(*source_, *target_, tables_, console_));
    return source_->Run("COMMIT").status();
  }

  Status Follow() {
    if (!follows())
      return NotReady().Message("an import of database {} is following its source", database());
    HELIOS_TRY(CatchUp());
    console_.Say("The target has caught up.");
    if (order_.action == Action::kDetach) return Status::Ok();
    if (order_.action == Action::kFollow) {
      console_.Say(console_.terminal().ListenForKeys() ? "The key s switches."
                                                       : "SIGUSR1 switches.");
      while (!sys::Terminal::GotUserSignal() &&
             console_.terminal().AwaitKey(sys::kMicrosPerSecond / 10) != 's')
        HELIOS_TRY(CatchUp());
    }
    HELIOS_TRY(Compare());
    HELIOS_TRY(const Schema schema, ReadSchema(*source_));
    HELIOS_TRY(CarryCounters(*source_, *target_));
    HELIOS_TRY(CatchUp());
    HELIOS_TRY(Note(Stage::kSwitching));
    const int64_t start_us = NowUs();
    if (Status switched = Switch(schema); !switched.ok()) {
      // Also where the target is gone. The next run takes back the rest.
      if (!SetSourceReadOnly(false).ok())
        console_.Say(
            "The source may be read-only. The same command goes on, and --abandon lets it write.");
      return switched;
    }
    if (Status noted = Note(Stage::kDone); !noted.ok()) {
      console_.Say("The source is read-only. The same command ends the switch.");
      return noted;
    }
    console_.Say(fmt::format("Switched. Writes have paused for {}, and the source stays read-only.",
                             DurationText(NowUs() - start_us)));
    return Status::Ok();
  }

  Status SetSourceReadOnly(bool is_on) {
    return source_
        ->Run(source_->is_mariadb()
                  ? fmt::format("SET GLOBAL read_only = {:d}", is_on)
                  : fmt::format("SET PERSIST super_read_only = {0:d}; SET GLOBAL read_only = {0:d}",
                                is_on))
        .status();
  }

  Status Switch(const Schema& schema) {
    HELIOS_TRY(SetSourceReadOnly(true));
    HELIOS_TRY(CatchUp());
    const uint64_t row_count = applier_->row_count();
    HELIOS_TRY(CarryCounters(*source_, *target_));
    HELIOS_TRY(CatchUp());
    if (applier_->row_count() != row_count)
      return NotReady()
          .Message("somebody writes at the source although it is read-only")
          .Hint("Stop the clients that have the privilege READ_ONLY ADMIN.");
    return DefineAll(schema.active);
  }

  Status TakeSwitchBack() {
    HELIOS_TRY(const Schema schema, ReadSchema(*source_));
    HELIOS_TRY(target_->Run("USE " + QuoteName(database())));
    HELIOS_TRY(Drop(*target_, schema.active));
    HELIOS_TRY(SetSourceReadOnly(false));
    return Note(Stage::kFollowing);
  }

  Status Abandon() {
    if (journal_.stage == Stage::kNone || journal_.stage == Stage::kDone)
      return NotReady().Message("no import of database {} is under way", database());
    if (journal_.stage == Stage::kSwitching) {
      HELIOS_TRY(ConnectSource());
      HELIOS_TRY(TakeSwitchBack());
    }
    HELIOS_TRY(Note(Stage::kCopying));
    HELIOS_TRY(EmptyTarget());
    HELIOS_TRY(journal_.Remove(*target_));
    console_.Say("The import is undone.");
    return Status::Ok();
  }

  const Order& order_;
  Console console_;
  Address from_;
  std::unique_ptr<Client> source_;
  std::unique_ptr<Client> target_;
  Journal journal_;
  Tables tables_;
  std::unique_ptr<Applier> applier_;
};

}  // namespace

Status Migrate(const Order& order) { return Migration(order).Run(); }

}  // namespace helios::importer::mysql
