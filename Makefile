# Every target installs what it needs first; `make help` lists them.

PYTHON := .venv/bin/python

.PHONY: help build demo group-demo cluster-demo test test-full unit start package check coverage bench-pg bench-group \
        bench-cluster bench-ann bench-vectors-sql bench-tpch bench-tpcds bench-clickbench bench-tpcc bench-htap \
        bench-compression bench-estimates bench-search bench-mysql bench-pinecone bench-warehouses bench-analysts bench-functions \
        bench-operations bench-growth bench-processes bench-fabric bench-import bench-applications bench-nodes \
        bench-vectors-disk bench-vectors-recall bench-bm25 clean

# The module that `make unit` tests: src/query/exec/, query/exec or exec, or one of its other names.
MODULES := $(patsubst src/%/CMakeLists.txt,%,$(sort $(shell find src -name CMakeLists.txt)))
ALIASES := hidb:storage_api storage:node compute:engine cluster:membership hub:sessions \
           ann/distance:distance protocol/console:console dialect/warehouse:all
GIVEN := $(patsubst %/,%,$(patsubst src/%,%,$(M)))
NAMED := $(or $(patsubst $(GIVEN):%,%,$(filter $(GIVEN):%,$(ALIASES))),$(GIVEN))
MODULE := $(filter $(NAMED) %/$(NAMED),$(MODULES))
UNIT_TEST := helios_$(subst /,_,$(MODULE))_test
PRESET := release

help: ## List the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / {printf "  make %-18s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

build: ## Build build/release/bin/heliosdb
	@scripts/bootstrap build
	@scripts/configure release
	@cmake --build --preset release --target heliosdb

demo: ## Install, build, load the flights of 2013 and take a tour
	@scripts/estimate
	@scripts/bootstrap demo
	@$(MAKE) --no-print-directory build
	@$(PYTHON) scripts/demo

group-demo: ## Run three servers with the same data and kill the leader under load
	@scripts/bootstrap demo
	@$(MAKE) --no-print-directory build
	@$(PYTHON) scripts/group-demo

cluster-demo: ## Kill a server, add a machine and take one out, while money moves between groups
	@scripts/bootstrap demo
	@$(MAKE) --no-print-directory build
	@$(PYTHON) scripts/cluster-demo
	@$(PYTHON) bench/cluster/growth.py --megabytes 100

test: ## Install, build and run the first tier of tests, as CI does
test-full: ## The same with all tests, sanitizers, fuzzers and upgrades from the last release
test test-full:
	@scripts/bootstrap $@ --packages
	@scripts/configure release
	@# Drivers are downloaded while the compiler works.
	@printf '%s\n' 'scripts/bootstrap $@' 'cmake --build --preset release' | xargs -P 2 -I {} sh -c {}
	@$(PYTHON) scripts/test $(if $(filter test-full,$@),--full) $(ARGS)

unit: ## Build and test one module: M=exec [FILTER='Sort*'] [PRESET=dev]
ifeq ($(words $(MODULE)),1)
	@scripts/bootstrap $(if $(filter release debug coverage,$(PRESET)),build,clang)
	@scripts/configure $(PRESET) >/dev/null
	@cmake --build --preset $(PRESET) --target $(UNIT_TEST)
	@build/$(PRESET)/bin/$(UNIT_TEST) --gtest_brief=1 --gtest_filter='$(or $(FILTER),*)'
else
	@echo "usage: make unit M=MODULE [FILTER=Suite.Test], with a MODULE of: $(MODULES)" >&2
	@exit 2
endif

start: build ## Serve until stopped, data in ./demo-data, ports as in the README
	@build/release/bin/heliosdb start --data-dir demo-data $(ARGS)

package: ## Pack the server for Debian and for Python into build/package
	@scripts/bootstrap package
	@$(MAKE) --no-print-directory build
	@scripts/package

check: ## Check the format and the layers, and lint what a change touches
	@scripts/bootstrap check
	@tools/check $(ARGS)

coverage: ## Print the line coverage of the unit tests, the SQL suites and the drivers' tests
	@scripts/bootstrap test-full
	@tools/coverage

bench-pg: ## Print HeliosDB's speed as ratios to PostgreSQL 15
	@scripts/bootstrap bench
	@$(MAKE) --no-print-directory build
	@$(PYTHON) bench/pg/run.py $(ARGS)

bench-applications: ## Print what Django's admin, Prisma and two job queues cost, as ratios to PostgreSQL 18
	@scripts/bootstrap bench-applications
	@$(MAKE) --no-print-directory build
	@.venv-applications/bin/python bench/applications/run.py $(ARGS)

bench-mysql: ## Print the rates of sysbench as ratios to MariaDB 10.11
	@scripts/bootstrap bench
	@$(MAKE) --no-print-directory build
	@$(PYTHON) bench/mysql/run.py $(ARGS)

bench-import: ## Print how fast heliosdb import copies, and how long its switch pauses writes
	@scripts/bootstrap bench
	@$(MAKE) --no-print-directory build
	@$(PYTHON) bench/moving/run.py $(ARGS)

bench-search: ## Print the speed of searches in documents beside PostgreSQL 15
	@scripts/bootstrap bench
	@$(MAKE) --no-print-directory build
	@$(PYTHON) bench/search/run.py $(ARGS)

bench-warehouses: ## Print how fast Snowflake's and Databricks' drivers fill pandas, beside psycopg
	@scripts/bootstrap services
	@$(MAKE) --no-print-directory build
	@.venv-services/bin/python bench/warehouses/run.py $(ARGS)

bench-operations: ## Print what statistics, archive, audit log, encryption and traces cost
	@scripts/bootstrap bench
	@$(MAKE) --no-print-directory build
	@$(PYTHON) bench/operations/run.py $(ARGS)

bench-tpch: ## Print the times of TPC-H's queries beside DuckDB and PostgreSQL 15
	@scripts/bootstrap bench-tpch
	@$(MAKE) --no-print-directory build
	@.venv-tpch/bin/python bench/tpc/run.py tpch $(ARGS)

bench-analysts: ## Print the times of analysts' everyday statements beside DuckDB
bench-functions: ## The same for single operators, casts, functions and aggregates
bench-analysts bench-functions:
	@scripts/bootstrap bench-tpch
	@$(MAKE) --no-print-directory build
	@.venv-tpch/bin/python bench/tpc/run.py $(@:bench-%=%) --engines helios,duckdb $(ARGS)

bench-tpcds: ## Print the times of TPC-DS's queries beside DuckDB and PostgreSQL 15
	@scripts/bootstrap bench-tpch
	@$(MAKE) --no-print-directory build
	@.venv-tpch/bin/python bench/tpc/run.py tpcds $(ARGS)

bench-clickbench: ## Print the times of ClickBench's queries beside DuckDB
	@scripts/bootstrap bench-tpch
	@$(MAKE) --no-print-directory build
	@.venv-tpch/bin/python bench/tpc/run.py clickbench --engines helios,duckdb $(ARGS)

bench-estimates: ## Print how often the bounds of helios_estimate hold, and how soon its answers come
	@scripts/bootstrap bench-tpch
	@$(MAKE) --no-print-directory build
	@.venv-tpch/bin/python bench/estimates/run.py $(ARGS)

bench-compression: ## Print the bytes of column segments beside DuckDB and Parquet
	@scripts/bootstrap bench-tpch
	@scripts/configure release
	@cmake --build --preset release --target segment_bench
	@.venv-tpch/bin/python bench/compression/run.py $(ARGS)

bench-tpcc: ## Print the rate of TPC-C's transactions beside PostgreSQL 15
	@scripts/bootstrap bench
	@$(MAKE) --no-print-directory build
	@$(PYTHON) bench/tpcc/run.py $(ARGS)

bench-htap: ## Print what analytical queries cost the transactions beside them
	@scripts/bootstrap bench
	@$(MAKE) --no-print-directory build
	@$(PYTHON) bench/tpcc/htap.py $(ARGS)

bench-group: ## Print what a mirror costs, beside PostgreSQL 15 with a synchronous standby
	@scripts/bootstrap bench
	@$(MAKE) --no-print-directory build
	@$(PYTHON) bench/group/run.py $(ARGS)

bench-nodes: ## Print the cost of TPC-C on a cluster beside one server, and the time of a failover
	@scripts/bootstrap bench
	@$(MAKE) --no-print-directory build
	@$(PYTHON) bench/cluster/nodes.py $(ARGS)

bench-cluster: ## Print the speed of tables in one, two and three data groups beside one server
	@scripts/bootstrap bench-tpch
	@$(MAKE) --no-print-directory build
	@.venv-tpch/bin/python bench/cluster/run.py $(ARGS)

bench-growth: ## Print what clients notice while a machine joins a cluster and another one leaves
	@scripts/bootstrap demo
	@$(MAKE) --no-print-directory build
	@$(PYTHON) bench/cluster/growth.py $(ARGS)

bench-processes: ## Print what each process takes in clusters of up to 30 machines
	@scripts/bootstrap demo
	@$(MAKE) --no-print-directory build
	@$(PYTHON) bench/cluster/processes.py $(ARGS)

bench-fabric: ## Print latency and throughput of each carrier between servers, beside TCP and fi_pingpong
	@scripts/bootstrap bench-fabric
	@scripts/configure release
	@cmake --build --preset release --target transport_bench
	@python3 bench/fabric/run.py $(ARGS)

bench-ann: ## Print the speed of vector search beside hnswlib, FAISS and usearch
	@scripts/bootstrap bench-ann
	@scripts/configure release
	@cmake --build --preset release --target helios_ann_bench
	@.venv-ann/bin/python bench/ann/run.py $(ARGS)

bench-vectors-sql: ## Print the speed of vector queries as ratios to PostgreSQL with pgvector
	@scripts/bootstrap bench-vectors-sql
	@$(MAKE) --no-print-directory build
	@.venv-ann/bin/python bench/vectors_sql/run.py $(ARGS)

bench-vectors-disk: ## Print the speed of vector search in 2 GB beside LanceDB and pgvector (root, 30 GB of disk)
	@scripts/bootstrap bench-vectors-sql
	@$(MAKE) --no-print-directory build
	@.venv-ann/bin/python bench/vectors_sql/on_disk.py $(ARGS)

bench-vectors-recall: ## Print the recall of vector indexes with default settings
	@scripts/bootstrap bench-vectors-sql
	@$(MAKE) --no-print-directory build
	@.venv-ann/bin/python bench/vectors_sql/recall.py $(ARGS)

bench-bm25: ## Print the speed of BM25 beside Tantivy and PostgreSQL's ts_rank
	@scripts/bootstrap bench-vectors-sql
	@$(MAKE) --no-print-directory build
	@.venv-ann/bin/python bench/vectors_sql/bm25.py $(ARGS)

bench-pinecone: ## Print the speed of searches by Pinecone's protocol as ratios to PostgreSQL's protocol
	@scripts/bootstrap services
	@$(MAKE) --no-print-directory build
	@.venv-services/bin/python bench/pinecone/run.py $(ARGS)

clean: ## Remove what was built; the virtual environment stays
	@rm -rf build .cache
