# The two commands of the README, and what a developer needs besides. Each installs what is missing.
.PHONY: help hunt configure configure-hunt configure-test build install clean train-pgo train-package pgo deb wheel report-page cluster configure-cluster
.PHONY: test test-all test-long test-package test-nodes test-nodes-all test-cluster test-cluster-all test-browser
.PHONY: test-installs test-deb test-wheel test-slurm test-trixie test-conda test-arm
.PHONY: format format-check lint tidy configure-lint check-nodes check-report-page
.PHONY: nightly night-tests night-users night-ports night-benchmarks self-test chaos large campaign random-histories fuzz
.PHONY: asan tsan debug unoptimized clang clang-debug bench bench-check bench-cluster bench-compile bench-pages bench-regressions bench-findings bench-mutants scoreboard

# In a pipe the failure of any command is one.
SHELL = /bin/bash
.SHELLFLAGS = -o pipefail -c

PRESET ?= release
# A build of ours is memory-hungry for each job: no more jobs than cores.
JOBS ?= $(shell nproc 2>/dev/null || echo 2)
SOURCES = $(wildcard $(shell git ls-files --cached --others --exclude-standard '*.h' '*.cc'))
# Where `make install` installs.
PREFIX ?= /usr/local
# What lint compares with.
BASE ?= main
# Seconds for each fuzzer.
FUZZ_SECONDS ?= 60
CHAOS_SECONDS ?= 120
# Seconds for each protocol.
CAMPAIGN_SECONDS ?= 120
RANDOM_HISTORIES ?= 100000
# How long `make cluster` runs; 0: until Ctrl-C.
CLUSTER_SECONDS ?= 0
# Where `make scoreboard` writes its tables.
SCOREBOARD_DOC ?= tools/bench/scoreboard.md
# What those of tools/bench/scoreboard.md were made with, beside the caps of tools/scoreboard.sh.
SCOREBOARD_ARGS ?= --repeats 3

help:
	@echo 'make hunt [ARGS="--for 60s --defect NAME ..."]   hunt Viewstamped Replication'
	@echo 'make test [PRESET=release]     build and run the short tests'
	@echo 'make test-all                  the test suites of CI; with another PRESET, the C++ tests (asan: and some of nodes)'
	@echo 'make test-long | test-package  the long C++ tests; the installed package, with all examples'
	@echo 'make check-nodes               the sources in Python and Go: ruff, mypy, gofmt, go vet'
	@echo 'make test-nodes | test-nodes-all   Python, Go, binaries and Maelstrom; all: with the nightly counts'
	@echo 'make cluster                   three processes on loopback that speak the protocol of Redis'
	@echo 'make test-cluster | test-cluster-all   kills and upgrades them under load for one minute; all: for ten'
	@echo 'make bench-cluster             their writes per second, compared with etcd'
	@echo 'make build [PRESET=release]    build all; JOBS=N limits the jobs'
	@echo 'make install [PREFIX=/usr/local]   the command, its documents and the libraries'
	@echo 'make pgo                       build/pgo/cli/stampede: a faster command, trained on hunts; needs gcc'
	@echo 'make bench                     benchmarks'
	@echo 'make bench-check               the speed of history checking: two tables of tools/bench/README.md'
	@echo 'make bench-compile             how long a new project takes to build, and to build again after an edit'
	@echo 'make bench-regressions         whether saved findings still notice their bugs after edits'
	@echo 'make bench-findings            the size, cost and explanations of findings'
	@echo 'make bench-mutants             whether default hunts find mechanical mutants of three examples'
	@echo 'make bench-pages               how fast the pages of long runs open and scroll'
	@echo 'make random-histories          the history checkers against their definitions, 100,000 of each kind'
	@echo 'make self-test                 long runs of the saboteur, and of random options and scenarios'
	@echo 'make debug | unoptimized | asan | tsan | clang | clang-debug     the tests in another build'
	@echo 'make scoreboard                how soon hunts find planted defects: tools/bench/scoreboard.md'
	@echo 'make campaign [CAMPAIGN_SECONDS=120]   hunts each protocol for that many seconds'
	@echo 'make fuzz [FUZZ_SECONDS=60]    runs each fuzzer for that many seconds'
	@echo 'make chaos [CHAOS_SECONDS=120] hunts under kills, full disks and closed outputs'
	@echo 'make large                     files as large as the limits allow, under 4 GB of memory'
	@echo 'make deb                       Debian packages, in build/package'
	@echo 'make test-deb                  installs them in a bare chroot and uses them there; as root'
	@echo 'make wheel                     the command and the package for Python, for pip, in build/wheel'
	@echo 'make test-wheel                installs it in a chroot that has only Python, and uses it there; as root'
	@echo 'make test-trixie | test-conda | test-arm   builds and runs on Debian 13, conda-forge or ARM64, in a chroot; as root'
	@echo 'make test-slurm                hunts on a single-host Slurm that the test starts; as root'
	@echo 'make test-installs             the tests of packages, wheel and Slurm with the release build; as root'
	@echo 'make nightly                   the tests with larger counts and in other builds; make -k continues after a'
	@echo '                               failure. Each part is a target: $(NIGHT)'
	@echo 'make format | format-check     clang-format'
	@echo 'make lint [BASE=main]          clang-tidy over all code that BASE lacks'
	@echo 'make report-page               builds the report page from its sources'
	@echo 'make check-report-page         checks that the committed page is up to date'
	@echo 'make test-browser              reports in a real Chromium'
	@echo 'make tidy                      clang-tidy over everything'
	@echo 'make clean                     remove build/'

report-page:
	@tools/install-dependencies.sh page
	node replay/report/page/build.mjs replay/report/page.html

check-report-page:
	@tools/install-dependencies.sh page
	replay/report/page/check.sh

# Only the benchmark holds the times against their bounds.
bench-pages: BROWSER_TESTS = speed.test.mjs
bench-pages: export STAMPEDE_BENCHMARK = 1
test-browser bench-pages: configure
	@tools/install-dependencies.sh browser
	@cmake --build --preset release -j $(JOBS) --target stampede
	cd tests/browser && npm ci --silent && STAMPEDE=$(CURDIR)/build/release/cli/stampede npm test --silent -- $(BROWSER_TESTS) \
	  | tee $(CURDIR)/build/browser.txt
	@[[ $$(grep -cE '^(#|ℹ) (skipped|todo) 0$$' build/browser.txt) -eq 2 ]] || { echo 'a test was skipped' >&2; exit 1; }

# The whole command takes longer to build, so stampede-vsr stands in for it, and builds it on first need.
# The copy is dated back, or Ninja could take it for the command.
COMMAND = build/release/cli/stampede
FIRST_COMMAND = build/release/protocols/stampede-vsr
HAS_WHOLE_COMMAND = [[ -e $(COMMAND) && $$(stat -c %Y $(COMMAND)) -gt 1 ]]
PROVIDE_COMMAND = [[ $(COMMAND) -nt $(FIRST_COMMAND) ]] || { install $(FIRST_COMMAND) $(COMMAND) && touch -d @1 $(COMMAND); }
hunt: configure-hunt
	@cmake --build --preset release -j $(JOBS) --target stampede-vsr
	@$(PROVIDE_COMMAND)
	@$(COMMAND) hunt vsr $(ARGS)
	@$(if $(findstring --defect,$(ARGS)),,printf '\nTo see a failure, switch on a planted defect:\n  %s\n' \
	  '$(COMMAND) hunt vsr --defect transfer-truncates-log' >&2)

# Each run of tests leaves a report, in which tools/check_skips.py looks for skips that nobody expects.
REPORT = $(CURDIR)/build/$(PRESET)/$@.xml
CTEST = ctest --preset $(PRESET) -j $(JOBS) --no-tests=error --output-junit $(REPORT)
CHECK_SKIPS = python3 tools/check_skips.py $(REPORT)

# In a build folder where long tests were never built, CTest lists them by the end of this name.
# `make random-histories` draws more histories. This target alone does not install Python.
test: configure-test
	@cmake --build --preset $(PRESET) -j $(JOBS) --target stampede_short_tests
	@[[ $(PRESET) != release ]] || if $(HAS_WHOLE_COMMAND); then cmake --build --preset release -j $(JOBS) --target stampede; \
	  else $(PROVIDE_COMMAND); fi
	STAMPEDE_RANDOM_HISTORIES=1000 $(CTEST) -LE 'long|package' -E '_NOT_BUILT$$' | tools/ctest_progress.sh
	@! command -v python3 >/dev/null || $(CHECK_SKIPS)

# .ci/run leaves out the slowest long tests, by setting STAMPEDE_SKIP_SLOW.
NIGHTLY_LONG_TESTS = ^ways.small.binary|^ways.maelstrom|MisbehavingTest.*/floods|ShippedSearchTest.*/abd|NoCombinationOfReports.*/external|OfAFileThatIsJustWithin|HideNothingOfRaft
test-long: build
	@tools/install-dependencies.sh long
	$(CTEST) -L long $$([[ -z $$STAMPEDE_SKIP_SLOW ]] || echo '-E $(NIGHTLY_LONG_TESTS)') $(CTEST_ARGS) | tools/ctest_progress.sh
	@$(CHECK_SKIPS)

test-package: configure
	@tools/install-dependencies.sh examples
	@tools/install-dependencies.sh long
	@cmake --build --preset $(PRESET) -j $(JOBS) --target stampede_installed
	$(CTEST) -L package $(CTEST_ARGS)
	@$(CHECK_SKIPS)

test-all: test test-long
# A build with a sanitizer makes no package.
ifeq ($(filter asan tsan,$(PRESET)),)
test-all: test-package
endif
ifeq ($(PRESET),asan)
NODE_TESTS ?= $(patsubst %,tests/nodes/%.py,commands/test_regressions binaries/test_server_faults kernel/test_kernel_faults)
test-all: test-nodes
endif
ifeq ($(PRESET),release)
test-all: test-nodes test-cluster test-browser test-installs
endif

check-nodes:
	@tools/install-dependencies.sh nodes
	tools/check_nodes.sh

NODE_TESTS ?= tests/nodes
# Debian's Python, because that has Debian's packages.
test-nodes-all: export STAMPEDE_NIGHT = 1
test-nodes test-nodes-all: configure
	@tools/install-dependencies.sh nodes
	@tools/install-dependencies.sh postgresql
	@[[ -z $$STAMPEDE_NIGHT ]] || tools/install-dependencies.sh servers
	@cmake --build --preset $(PRESET) -j $(JOBS) --target stampede beats
	STAMPEDE=$(CURDIR)/build/$(PRESET)/cli/stampede PYTHONDONTWRITEBYTECODE=1 /usr/bin/python3 -m pytest -q \
	  -p no:cacheprovider -n $(JOBS) --dist loadgroup --junitxml $(REPORT) $(NODE_TESTS)
	@$(CHECK_SKIPS)
	cd go && go test .

configure:
	@tools/install-dependencies.sh build
	@cmake --preset $(PRESET) -DSTAMPEDE_BUILD_TESTS=ON --log-level=NOTICE >/dev/null

configure-hunt configure-test: configure-%:
	@tools/install-dependencies.sh $*
	@cmake --preset $(PRESET) -DSTAMPEDE_BUILD_TESTS=$(if $(filter test,$*),ON,AUTO) --log-level=NOTICE >/dev/null

build: configure
	@cmake --build --preset $(PRESET) -j $(JOBS)

install: configure-hunt
	@cmake --build --preset release -j $(JOBS) --target stampede_installed
	cmake --install build/release --prefix $(PREFIX) >/dev/null
	@echo 'Installed $(PREFIX)/bin/stampede. `stampede new NAME` starts a project for your own protocol.'

# Builds the command, hunts with it, and sets the preset up to use the profile.
train-pgo train-package: train-%:
	@tools/install-dependencies.sh build
	@cmake --preset $* -DSTAMPEDE_PROFILE=generate --log-level=WARNING >/dev/null
	@cmake --build build/$* -j $(JOBS) --target stampede
	@find build/$* -name '*.gcda' -delete
	for protocol in vsr raft abd; do \
	  build/$*/cli/stampede hunt $$protocol --runs 3000 --seed 1 --jobs 1 --in-process >/dev/null || exit; done
	@cmake --preset $* -DSTAMPEDE_PROFILE=use --log-level=WARNING >/dev/null

pgo: train-pgo
	@cmake --build build/pgo -j $(JOBS) --target stampede

CLUSTER = build/release/examples/cluster
configure-cluster:
	@tools/install-dependencies.sh cluster
	@cmake --preset release -DSTAMPEDE_BUILD_CLUSTER=ON --log-level=WARNING >/dev/null

cluster: configure-cluster
	@cmake --build --preset release -j $(JOBS) --target cluster_redis
	@timeout --foreground --preserve-status $(CLUSTER_SECONDS) \
	  /usr/bin/python3 -B examples/cluster/processes.py $(CLUSTER) build/cluster $(ARGS)

test-cluster: configure-cluster
	@cmake --build --preset release -j $(JOBS) --target cluster cluster_redis cluster_redis_v1
	$(CLUSTER)/cluster hunt --runs 200 --seed 1
	/usr/bin/python3 -B examples/cluster/cluster_test.py $(CLUSTER) --seconds 60

# On the installed package, as a user builds the example.
test-cluster-all: configure-cluster
	@$(MAKE) --no-print-directory install PREFIX=$(CURDIR)/build/installed
	cmake -S examples/cluster -B build/cluster-project -G Ninja -DCMAKE_PREFIX_PATH=$(CURDIR)/build/installed
	cmake --build build/cluster-project -j $(JOBS) --target all cluster_server
	ctest --test-dir build/cluster-project --output-on-failure
	/usr/bin/python3 -B examples/cluster/cluster_test.py build/cluster-project --seconds 600
	@$(MAKE) --no-print-directory cluster CLUSTER_SECONDS=5

bench-cluster: configure-cluster
	@tools/install-dependencies.sh etcd
	@cmake --build --preset release -j $(JOBS) --target cluster_redis cluster_load
	@/usr/bin/python3 -B examples/cluster/bench.py $(CLUSTER) build/cluster-bench

bench: build
	build/release/bench/simulation_benchmark
	build/release/bench/linearizability_benchmark
	build/release/bench/witness_benchmark
	build/release/bench/stateright/stateright_compare
	@tools/install-dependencies.sh bench
	@tools/install-dependencies.sh nodes
	tools/bench_binaries.sh build/release/cli/stampede
	tools/bench_speed.sh build/release/cli/stampede
	@cmake --build --preset release -j $(JOBS) --target bare_echo
	tools/bench/echo.sh build/release/bench/bare_echo
	for protocol in vsr raft; do \
	  tools/bench/long_runs.sh 8 '2000 20000 200000' build/release/cli/stampede hunt $$protocol || exit; done
	@$(MAKE) --no-print-directory bench-cluster

bench-compile:
	@tools/install-dependencies.sh bench
	@$(MAKE) --no-print-directory install PREFIX=$(CURDIR)/build/installed
	@tools/bench_compile.sh build/installed

bench-check: configure
	@cmake --build --preset release -j $(JOBS) --target stampede
	@tools/bench_check.sh build/release/cli/stampede
	@tools/bench_transactions.sh build/release/cli/stampede

bench-findings: configure
	@cmake --build --preset release -j $(JOBS) --target stampede
	@rm -rf build/bench-findings
	@python3 -B tools/bench/findings/bench.py $(ARGS)
	@for protocol in vsr raft abd; do python3 -B tools/bench/findings/guilty.py build/release/cli/stampede --protocol $$protocol || exit; done
	@python3 -B tools/bench/findings/guilty.py build/release/cli/stampede --node "python3 $(CURDIR)/examples/multi-paxos/node.py" --runs 150
	@$(MAKE) --no-print-directory install PREFIX=build/installed
	@python3 -B tools/bench/findings/other_systems.py build/installed build/bench-other-systems --again --jobs $(JOBS)

bench-regressions: configure
	@tools/install-dependencies.sh long
	@cmake --build --preset release -j $(JOBS) --target stampede election
	@rm -rf build/regressions
	@/usr/bin/python3 -B tools/bench/regressions/bench.py build/release build/regressions $(ARGS)

bench-mutants:
	@$(MAKE) --no-print-directory install PREFIX=build/installed
	@python3 -B tools/bench/mutants.py build/installed build/mutants $(ARGS)

scoreboard: configure
	@cmake --build --preset release -j $(JOBS) --target stampede
	SCOREBOARD_DOC=$(SCOREBOARD_DOC) tools/scoreboard.sh build/release/cli/stampede $(SCOREBOARD_ARGS)

campaign: configure
	cmake --build --preset release -j $(JOBS) --target stampede
	build/release/cli/stampede hunt vsr --for $(CAMPAIGN_SECONDS)s --allow-undecided 0.1%
	build/release/cli/stampede hunt abd --for $(CAMPAIGN_SECONDS)s --allow-undecided 0.1%
	build/release/cli/stampede hunt raft --for $(CAMPAIGN_SECONDS)s --allow-undecided 0.1%

# Random histories of every type and level of consistency against the definitions.
random-histories: build
	printf '%s\n' 'histories/offline_checker_test --gtest_filter=*DefinitionTest*' histories/consistency_test \
	  isolation/isolation_test | xargs -P 3 -L 1 env -C build/$(PRESET) GTEST_BRIEF=1 STAMPEDE_RANDOM_HISTORIES=$(RANDOM_HISTORIES)

# The tests of docs/verdicts.md, at length.
self-test: build
	STAMPEDE_SABOTAGED_RUNS=10000 build/$(PRESET)/tests/verdicts_test --gtest_filter='*Sabotage*'
	STAMPEDE_OPTION_COMBINATIONS=2000 build/$(PRESET)/tests/option_swarm_test
	STAMPEDE_RANDOM_SCENARIOS=20000 build/$(PRESET)/tests/command_test --gtest_filter='*ScenarioSwarm*'
	STAMPEDE_GENERATED_PROTOCOLS=20000 build/$(PRESET)/tests/complete_test --gtest_filter='Generated*'
	STAMPEDE_SEARCHED_STATES=200000 build/$(PRESET)/tests/complete_test --gtest_filter='*ShippedSearch*'
	STAMPEDE_RANDOM_CALLS=20000 build/$(PRESET)/tests/posix_test --gtest_filter='SimulatedLibc*'
	STAMPEDE_PASTE_ALL=1 build/$(PRESET)/tests/command_test --gtest_filter='*PastedScenario*'

# The parts of the night. .github/workflows/nightly.yml runs them side by side (tests/readme_test.cc).
# Nothing here writes into the tree.
NIGHT = night-tests night-users night-ports night-benchmarks asan tsan debug unoptimized clang clang-debug tidy fuzz
nightly: $(NIGHT)
night-tests night-users: export STAMPEDE_NIGHT = 1
night-tests: hunt test test-long self-test campaign chaos large random-histories test-nodes-all test-cluster-all
night-users: PREFIX = $(CURDIR)/build/installed
night-users: install test-package pgo test-deb test-wheel test-slurm
night-ports: test-trixie test-conda test-arm
night-benchmarks: SCOREBOARD_DOC = build/scoreboard.md
night-benchmarks: bench bench-check bench-compile bench-pages bench-regressions bench-findings bench-mutants scoreboard

deb: train-package
	@tools/install-dependencies.sh package
	@cmake --build --preset package -j $(JOBS)
	@cpack --preset package
test-deb: deb
	tests/package/debian_package.sh build/package

test-trixie test-conda test-arm: test-%: configure
	@tools/install-dependencies.sh package
	@cmake --build --preset release -j $(JOBS) --target stampede-vsr
	JOBS=$(JOBS) tests/package/ports.sh $* $(FIRST_COMMAND)

# The three tests that need root. The Debian packages are those of the release build, which is not trained on hunts.
test-installs: SLURM_TEST_ARGS = --tasks 2 --runs 8000
ifeq ($(shell id -u),0)
test-installs: configure wheel test-slurm
	@tools/install-dependencies.sh package
	@cmake --build --preset release -j $(JOBS) --target stampede_installed
	@cpack --config build/release/CPackConfig.cmake -B build/release/packages
	printf 'tests/package/%s %s\n' debian_package.sh build/release/packages wheel.sh build/wheel/*.whl \
	  | xargs -P $(JOBS) -L 1 env
else
test-installs:
	@echo 'make test-installs: NOT TRIED, since it needs root'
endif

wheel: configure
	@tools/install-dependencies.sh wheel
	@cmake --build --preset release -j $(JOBS) --target stampede
	@rm -rf build/wheel
	@/usr/bin/python3 tools/make_wheel.py build/release/cli/stampede build/wheel
test-wheel: wheel
	@tools/install-dependencies.sh package
	tests/package/wheel.sh build/wheel/*.whl

# With sizes of its own: SLURM_TEST_ARGS="--tasks 6 --runs 24000".
test-slurm: configure
	@tools/install-dependencies.sh slurm
	@cmake --build --preset release -j $(JOBS) --target stampede
	tests/slurm/slurm_test.sh build/release/cli/stampede $(SLURM_TEST_ARGS)

# Files as large as the limits of SECURITY.md allow, every damage of every file, and a merge of 10,000 shards.
large: build
	STAMPEDE_LARGE=1 build/$(PRESET)/tests/damage_test --gtest_filter='Large*:Damage.Of*'
	STAMPEDE_LARGE=1 build/$(PRESET)/tests/resume_test --gtest_filter='Merge.OfMany*'

chaos: build
	STAMPEDE_CHAOS_SECONDS=$(CHAOS_SECONDS) build/$(PRESET)/tests/chaos_test

# Each fuzzer is a test of this preset. What it has learned stays in build/fuzz/corpus.
fuzz:
	@tools/install-dependencies.sh develop
	@cmake --preset fuzz -DSTAMPEDE_FUZZ_SECONDS=$(FUZZ_SECONDS) --log-level=WARNING >/dev/null
	@cmake --build --preset fuzz -j $(JOBS)
	ctest --preset fuzz -j $(JOBS)
	@grep -E '^[0-9]+/[0-9]+ Test:|stat::number_of_executed_units' build/fuzz/Testing/Temporary/LastTest.log

asan tsan debug:
	$(MAKE) test-all PRESET=$@
# -O0 shows missing definitions and deep stacks, but is too slow for the long tests.
unoptimized:
	$(MAKE) test PRESET=$@
clang clang-debug:
	@tools/install-dependencies.sh develop
	$(MAKE) test-all PRESET=$@

format:
	@tools/install-dependencies.sh develop
	@clang-format -i $(SOURCES)
format-check:
	@tools/install-dependencies.sh develop
	@clang-format --dry-run --Werror $(SOURCES)
configure-lint:
	@tools/install-dependencies.sh develop
	@tools/install-dependencies.sh examples
	@$(MAKE) --no-print-directory configure PRESET=clang-debug
lint: configure-lint
	python3 tools/lint.py build/clang-debug --base $(BASE) --jobs $(JOBS)
tidy: configure-lint
	python3 tools/lint.py build/clang-debug --all --jobs $(JOBS) --analyzer-nodes 10000

clean:
	rm -rf build
