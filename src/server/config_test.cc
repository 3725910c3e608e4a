#include "server/config.h"

#include <gtest/gtest.h>

#include "common/sys/files.h"
#include "common/sys/machine.h"
#include "common/sys/testing/temporary_directory.h"
#include "server/first_password.h"
#include "server/tls_files.h"

namespace helios::server {
namespace {

std::string TomlError(std::string_view text) {
  ServerConfig config;
  const Status status = ApplyToml(text, "x.toml", &config);
  return status.ok() ? "" : status.info().message;
}

std::string OptionError(const std::string& option, const std::string& text) {
  auto config = MakeConfig({{option, text}});
  return config.ok() ? "" : config.status().info().message;
}

TEST(Config, SocketsAreWhereClientsLookUnlessSomethingElseIsSaid) {
  using Dirs = std::vector<std::string>;
  const Dirs usual = {"/var/run/postgresql", "/tmp"};
  const auto dirs_of = [](const SettingTexts& options) {
    const ServerConfig config = MakeConfig(options).value();
    return std::pair(config.socket_dirs, config.usual_socket_dirs);
  };
  EXPECT_EQ(dirs_of({}), std::pair(Dirs(), usual));
  EXPECT_EQ(dirs_of({{"--pg-port", "0"}}), std::pair(Dirs(), Dirs()));
  EXPECT_EQ(dirs_of({{"--socket-dir", "off"}}), std::pair(Dirs(), Dirs()));
  EXPECT_EQ(dirs_of({{"--socket-dir", "/a"}}), std::pair(Dirs{"/a"}, Dirs()));
  EXPECT_EQ(dirs_of({{"--socket-dir", "/a, auto"}}), std::pair(Dirs{"/a"}, usual));
  const sys::TemporaryDirectory directory;
  const std::string with_comma = directory.path() + "/a,b";
  ASSERT_TRUE(sys::CreateDirectory(with_comma).ok());
  EXPECT_EQ(dirs_of({{"--socket-dir", with_comma}}), std::pair(Dirs{with_comma}, Dirs()));
}

TEST(Config, FileSetsEverything) {
  ServerConfig config;
  const Status status = ApplyToml(R"(
data_dir = "/data"
listen = ["127.0.0.1", "::1"]
memory_limit = "1GB"
threads = 3
roles = []
unix_socket_permissions = 0o750
[ports]
pg = 0
http = "off"
mysql = "on"
[mysql]
local_infile = "on"
[auth]
method = "trust"
[limits]
max_connections = 77
login_timeout = "500ms"
[log]
level = "debug"
format = "json"
[settings]
statement_timeout = "1min"
random_page_cost = 1.5
enable_hashjoin = false
hnsw.ef_search = 50
)",
                                  "x.toml", &config);
  ASSERT_TRUE(status.ok()) << status.ToString();
  EXPECT_EQ(config.data_dir, "/data");
  EXPECT_EQ(config.listen, (std::vector<std::string>{"127.0.0.1", "::1"}));
  EXPECT_EQ(config.memory_limit_bytes, 1ull << 30);
  EXPECT_EQ(config.thread_count, 3u);
  EXPECT_TRUE(config.pg.is_open);
  EXPECT_EQ(config.pg.port, 0);
  EXPECT_FALSE(config.http.is_open);
  EXPECT_TRUE(config.mysql.is_open);
  EXPECT_EQ(config.mysql.port, 3306);
  EXPECT_TRUE(config.mysql_local_infile);
  EXPECT_EQ(config.auth, AuthSetting::kTrust);
  EXPECT_EQ(config.connection_count_max, 77u);
  EXPECT_EQ(config.login_timeout_us, 500'000);
  EXPECT_EQ(config.log.level, sys::LogLevel::kDebug);
  EXPECT_TRUE(config.log.json);
  EXPECT_EQ(config.socket_permissions, 0750u);
  std::map<std::string, std::string> session(config.session_settings.begin(),
                                             config.session_settings.end());
  EXPECT_EQ(session, (std::map<std::string, std::string>{{"statement_timeout", "1min"},
                                                         {"random_page_cost", "1.5"},
                                                         {"enable_hashjoin", "off"},
                                                         {"hnsw.ef_search", "50"}}));
}

TEST(Config, FileErrorsNameTheLine) {
  EXPECT_EQ(TomlError("\ndata_dri = \"x\""), "x.toml, line 2: unknown setting \"data_dri\"");
  EXPECT_EQ(TomlError("[ports]\n\npg = 70000"),
            "x.toml, line 3: ports.pg: \"70000\" is not a port (0 to 65535, or off)");
  EXPECT_EQ(TomlError("[port]\npg = 1"), "x.toml, line 1: unknown setting \"port\"");
  EXPECT_EQ(TomlError("threads = 1.5"),
            "x.toml, line 1: threads: expected a text, a number or a list of them");
  EXPECT_TRUE(TomlError("x = ").starts_with("x.toml, line 1: "));
  EXPECT_EQ(TomlError("[settings]\nwork_mm = 1"),
            "x.toml, line 2: work_mm: unrecognized configuration parameter \"work_mm\"");
  EXPECT_EQ(TomlError("[settings]\nport = 1"),
            "x.toml, line 2: port: parameter \"port\" cannot be set here");
  EXPECT_EQ(TomlError("settings = 1"), "x.toml, line 1: settings: expected a section");
}

TEST(Config, FileErrorsSayWhatWasMeant) {
  const auto hint = [](std::string_view text) {
    ServerConfig config;
    return ApplyToml(text, "x.toml", &config).info().hint;
  };
  EXPECT_EQ(hint("port = 5433"),
            "Did you mean \"pg\" in the section [ports], or --pg-port on the command line?");
  EXPECT_EQ(hint("data_dri = 'x'"),
            "Did you mean \"data_dir\", or --data-dir on the command line?");
  EXPECT_EQ(hint("work_mem = '1MB'"), "Parameters of sessions stand in the section [settings].");
  EXPECT_EQ(hint("nonsense = 1"), "heliosdb start --help names all settings and their keys.");
  EXPECT_EQ(
      hint("[settings]\nmax_connections = 5"),
      "It is \"max_connections\" in the section [limits], or --max-connections on the command "
      "line.");
  EXPECT_EQ(hint("[settings]\nshared_buffers = '1GB'"),
            "It is \"memory_limit\" above all sections, or --memory-limit on the command line.");
  EXPECT_EQ(hint("\ndata_dir = m2  # mine"), "Texts stand in quotes: data_dir = \"m2\"");
  EXPECT_EQ(hint("threads = = 2"), "");
}

TEST(Config, OptionsWinOverTheFile) {
  const sys::TemporaryDirectory directory;
  const std::string path = directory.path() + "/config.toml";
  ASSERT_TRUE(sys::WriteFileAtomically(path, "threads = 3\n[ports]\npg = 1234\n").ok());
  auto config = MakeConfig({{"--config", path}, {"--threads", "5"}});
  ASSERT_TRUE(config.ok()) << config.status().ToString();
  EXPECT_EQ(config->thread_count, 5u);
  EXPECT_EQ(config->pg.port, 1234);
  EXPECT_EQ(config->http.port, 8080);
  EXPECT_GT(config->memory_limit_bytes, 0u);
  ASSERT_TRUE(sys::RemoveFile(path).ok());
  EXPECT_TRUE(MakeConfig({{"--config", path}}).status().Is(ErrorCode::kUndefinedFile));
}

TEST(Config, OptionErrors) {
  EXPECT_EQ(OptionError("--pg-port", "x"), "--pg-port: \"x\" is not a port (0 to 65535, or off)");
  EXPECT_EQ(OptionError("--oracle-port", "on"), "");
  EXPECT_EQ(OptionError("--roles", "storage"), "the role storage needs --cluster");
  EXPECT_EQ(OptionError("--roles", "king"), "--roles: unknown role \"king\"");
  EXPECT_EQ(OptionError("--auth", "md5"), "--auth: \"md5\" is not one of: scram, trust");
  EXPECT_EQ(OptionError("--threads", "0"), "--threads: 0 is not between 1 and 1024");
  EXPECT_EQ(OptionError("--tls-key-file", "k"),
            "tls.cert_file and tls.key_file belong together: one of them is missing");
  EXPECT_NE(OptionError("--memory-limit", "1MB"), "");
  EXPECT_NE(OptionError("--listen", ","), "");
  EXPECT_EQ(OptionError("--set", "work_mem"), "--set: \"work_mem\" is not of the form name=value");
  EXPECT_EQ(OptionError("--set", "work_mem=1MB"), "");
  EXPECT_NE(OptionError("--unix-socket-permissions", "888"), "");
  EXPECT_FALSE(MakeConfig({{"--auth", "trust"}, {"--listen", "0.0.0.0"}}).ok());
  EXPECT_FALSE(MakeConfig({{"--auth", "trust"}, {"--listen", "127.0.0.1,10.0.0.1"}}).ok());
  EXPECT_FALSE(MakeConfig({{"--pg-port", "off"}, {"--http-port", "off"}}).ok());
}

TEST(Config, DataGroupsHaveNamesAndAddresses) {
  const auto config = MakeConfig({{"--data-group", "g2=db4:1,db5:1,g3=db6:1"}});
  ASSERT_TRUE(config.ok()) << config.status().ToString();
  EXPECT_EQ(config->data_groups, (std::map<uint32_t, std::vector<std::string>>{
                                     {2, {"db4:1", "db5:1"}}, {3, {"db6:1"}}}));
  ServerConfig file;
  ASSERT_TRUE(ApplyToml("[cluster]\ndata_groups = [\"g2=db4:1\", \"db5:1\"]", "x", &file).ok());
  EXPECT_EQ(file.data_groups.at(2).size(), 2u);
  for (const char* text : {"db4:1", "g0=db4:1", "g02=db4:1", "two=db4:1", "g2=db4", "g2=a:1,g2=b:1",
                           "g2=a:1,g3=a:1"}) {
    EXPECT_NE(OptionError("--data-group", text), "") << text;
  }
}

TEST(Config, AServerThatOnlyStoresHasNoSettingsOfSql) {
  const SettingTexts options = {{"--roles", "storage"}, {"--group", "g2"}, {"--cluster", "db1:1"}};
  const auto config = MakeConfig(options);
  ASSERT_TRUE(config.ok()) << config.status().ToString();
  EXPECT_TRUE(config->only_stores);
  EXPECT_EQ(config->group, 2u);
  EXPECT_FALSE(config->pg.is_open);
  for (const auto& more : SettingTexts{{"--pg-port", "5432"},
                                       {"--auth", "trust"},
                                       {"--set", "work_mem=1GB"},
                                       {"--data-group", "g3=db4:1"}}) {
    SettingTexts wrong = options;
    wrong.push_back(more);
    EXPECT_FALSE(MakeConfig(wrong).ok()) << more.first;
  }
  EXPECT_NE(OptionError("--roles", "storage"), "");
  EXPECT_NE(OptionError("--roles", "storage,witness"), "");
  EXPECT_NE(OptionError("--group", "g2"), "");
}

TEST(Config, SimilarOptions) {
  EXPECT_EQ(SimilarOption("--datadir"), "--data-dir");
  EXPECT_EQ(SimilarOption("--max-conections=5"), "--max-connections");
  EXPECT_EQ(SimilarOption("-D"), "--data-dir");
  EXPECT_EQ(SimilarOption("--nonsense"), "");
  EXPECT_EQ(SimilarOption("data"), "");
}

TEST(Config, SizesAndTimes) {
  EXPECT_EQ(ParseSize("4GB", 0).value(), 4ull << 30);
  EXPECT_EQ(ParseSize("512 MB", 0).value(), 512ull << 20);
  EXPECT_EQ(ParseSize("4GiB", 0).value(), 4ull << 30);
  EXPECT_EQ(ParseSize("64Ki", 0).value(), 64ull << 10);
  EXPECT_EQ(ParseSize("25%", 1000).value(), 250u);
  EXPECT_EQ(ParseSize("7", 0).value(), 7u);
  for (const char* bad : {"", "GB", "-1", "101%", "0%", "1PB", "99999999999TB", "1.5GB"}) {
    EXPECT_FALSE(ParseSize(bad, 1000).ok()) << bad;
  }
  EXPECT_EQ(ParseDuration("2min").value(), 120'000'000);
  EXPECT_EQ(ParseDuration("3").value(), 3'000'000);
  EXPECT_FALSE(ParseDuration("3 weeks").ok());
  EXPECT_FALSE(ParseDuration("99999999999999h").ok());
}

TEST(Start, PasswordsAndCertificatesOfTheFirstStart) {
  ServerConfig config;
  const sys::TemporaryDirectory directory;
  config.data_dir = directory.path();
  const auto password = FirstPassword(config);
  ASSERT_TRUE(password.ok());
  EXPECT_EQ(password->size(), 24u);
  EXPECT_EQ(FirstPassword(config).value(), *password);
  EXPECT_TRUE(sys::CheckFileIsPrivate(InitialPasswordPath(config)).ok());
  config.superuser_password_file = config.data_dir + "/given";
  EXPECT_FALSE(FirstPassword(config).ok());
  ASSERT_TRUE(sys::WriteFileAtomically(config.superuser_password_file, "secret\nmore").ok());
  EXPECT_EQ(FirstPassword(config).value(), "secret");
  ASSERT_TRUE(sys::WriteFileAtomically(config.superuser_password_file, "\n").ok());
  EXPECT_FALSE(FirstPassword(config).ok());
  EXPECT_NE(OpenTls(config, kDatabaseAlpn).value(), nullptr);
  const std::string certificate = sys::ReadFile(config.data_dir + "/server.crt").value();
  EXPECT_NE(OpenTls(config, kDatabaseAlpn).value(), nullptr);
  EXPECT_EQ(sys::ReadFile(config.data_dir + "/server.crt").value(), certificate);
  config.tls = TlsSetting::kOff;
  EXPECT_EQ(OpenTls(config, kDatabaseAlpn).value(), nullptr);
}

}  // namespace
}  // namespace helios::server
