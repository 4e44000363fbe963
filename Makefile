# mpcal-ts. `make help` lists the targets.
# Everything that needs node_modules or dist depends on the stamps below, so that each target works in a fresh clone.

SHELL := /bin/bash
.SHELLFLAGS := -eu -o pipefail -c
.DEFAULT_GOAL := help

MODULES := node_modules/.package-lock.json
SITE_MODULES := tools/site/$(MODULES)
REFERENCE_MODULES := tools/reference/$(MODULES)
DIST := dist/.built
PROGRAMS := dist/.bundled
SOURCES := $(shell find catalogue compiler runtime checker cli simulation systems generated tools/editor tools/web -name '*.ts*' 2>/dev/null)
SPECS := $(shell find specs -name '*.tla' -not -path '*/mutants/*')

# No target with a plain name is a file.
.PHONY: $(shell sed -nE 's/^([a-z-]+):.*/\1/p' Makefile)

help:
	@awk -F ':.*## ' '/^### / { print "\n" substr($$0, 5) } /^[a-z-]+:.*## / { printf "  make %-14s %s\n", $$1, $$2 }' Makefile
	@printf '\nThe Makefile explains further targets, and CONTRIBUTING.md says when to run them.\n'

# A linked node_modules belongs to another checkout, and `npm ci` would empty it.
# Skip our `prepare`, since the build is a target below, but run the scripts of dependencies.
$(MODULES): package.json package-lock.json
	test -L node_modules || { npm ci --ignore-scripts && npm rebuild; }
	@touch $(MODULES)

# The generators of the site and of the reference have packages of their own, so that nothing else needs them.
tools/%/$(MODULES): tools/%/package.json tools/%/package-lock.json
	cd tools/$* && npm ci --ignore-scripts
	@touch $@

$(DIST) $(PROGRAMS): $(MODULES) $(SOURCES) $(SPECS) $(wildcard tools/bundling/*.ts) tsconfig.json tsconfig.build.json

$(DIST):
	npm run --silent build
	@npx tsx systems/raftkvs/module/warn-of-edits.ts
	@touch $(DIST) $(PROGRAMS)

# The build without its declarations, which a run does not need.
$(PROGRAMS):
	npx tsx tools/bundling/generate.ts
	npx tsx tools/bundling/bundle.ts
	@npx tsx systems/raftkvs/module/warn-of-edits.ts
	@touch $(PROGRAMS)

### Build

install: $(MODULES) ## Install the dependencies

build: $(DIST) ## Compile everything to dist/

generate: $(MODULES) ## Regenerate generated/ and runtime/protocols/ from specs/, as the build does
	npx tsx tools/bundling/generate.ts

reference: $(MODULES) $(REFERENCE_MODULES) ## Regenerate the manual's reference of the API, the commands and the diagnostics
	npx tsx tools/reference/generate.ts

site: $(MODULES) $(SITE_MODULES) ## Build site/, the manual with search and the playground (SITE_PATH=/mpcal/ to serve it below a path)
	node node_modules/ts7/bin/tsc -p tools/site --noEmit --checkers 1
	npx tsx tools/site/build.ts $(SITE_PATH)

playground: $(MODULES) ## Build site/ with only the playground, which edits, checks and runs specs in the browser
	rm -rf site
	npx tsx tools/bundling/playground.ts site

# vsce is no devDependency, because one of its dependencies downloads a program in an install script.
vsix: $(DIST) ## Build the VS Code extension, mpcal-ts.vsix
	npx tsx tools/bundling/vsix.ts
	cd tmp/vsix && npx --yes --ignore-scripts @vscode/vsce@4.1.1 package --no-dependencies --allow-missing-repository -o ../../mpcal-ts.vsix

pack: $(DIST) ## Make the npm package
	npm pack --ignore-scripts

clean: ## Remove the build output
	rm -rf mpcal-ts.vsix site dist coverage

### Run

run: $(PROGRAMS) ## Start three raftkvs servers, put, get, kill the leader and a lock's holder; then a prompt
	@node dist/systems/raftkvs/demo.js

run-counter: $(MODULES) ## Let three nodes add to a shared counter
	@npx tsx systems/counter/demo.ts

run-pbstore: $(MODULES) ## Start a primary-backup store, put, stop the primary, and get from its successor
	@npx tsx systems/pbstore/demo.ts

run-cart: $(MODULES) ## Let a phone and a laptop share a shopping cart, online and offline
	@npx tsx systems/cart/demo.ts

run-orders: $(MODULES) ## Run an order service: ship an order, kill the server during another, and refund a third
	@npx tsx systems/orders/demo.ts

### Check a change

quick: $(MODULES) ## Lint the changed files, and check the types and what is generated (BASE=commit, or all)
	@bash .ci/quick $(BASE)

format: $(MODULES) ## Format the code
	npx prettier --write .

lint: $(MODULES) ## Check the architecture, the code, its format and the spelling
	npx eslint . --max-warnings 0
	npx prettier --check .
	npx cspell --no-progress

typecheck: $(MODULES) ## Check the types of everything, tests included
	npm run --silent typecheck

test: $(DIST) ## Run every test but the long ones and those that need a browser
	npx vitest run $(VITEST_FLAGS)

test-browser: $(DIST) site ## Test the site, the playground and the trace view in Chromium (CHROMIUM=path)
	npx vitest run --project chromium

test-postgres: $(DIST) ## Test on a PostgreSQL server of its own, or in a new schema of DATABASE_URL
	npx vitest run --project postgres $(VITEST_FLAGS)

test-etcd: $(DIST) ## Compare raftkvs with the etcd on the PATH: random requests, etcdctl and the package etcd3
	npx vitest run --project etcd $(VITEST_FLAGS)

### Check at length

test-etcd-apps: $(DIST) ## Run the kube-apiserver and the Patroni on the PATH against raftkvs
	npx vitest run --project app $(VITEST_FLAGS)

test-long: test-bulk test-slow oracle oracle-orders racetest check-mutants mc raftkvs-faults crdt-faults replication-faults ## Run the slow tests, the oracle, the races, the mutants, the models and the simulated faults

soak: $(DIST) ## Run the campaigns and fuzzers with fresh seeds (MINUTES=10, ONLY=name; SEED=n and COUNT=n repeat a round)
	@npx tsx test/soak/run.ts

mc: $(MODULES) ## Check the models of all systems, exhaustively
	npx tsx test/specs/check-models.ts models

check-mutants: check-spec-mutants $(if $(SYSTEM),,check-code-mutants) ## Check that every mutant of the specs and of the code is caught

coverage: $(DIST) ## Find the branches of the runtime, validation and the raftkvs client that `make test` misses
	npx vitest run --coverage $(VITEST_FLAGS)

test-tlc: $(MODULES) ## Compare with the TLC in TLA2TOOLS_JAR, and test --engine tlc (needs a JDK)
	npx vitest run --project tlc $(VITEST_FLAGS)

test-editors: vsix ## Test in code-server and Neovim (CODE_SERVER=path, NVIM=path); screenshots go to tmp/screenshots
	npx vitest run --project editor $(VITEST_FLAGS)

### Measure

bench: bench-$(or $(ONLY),raftkvs) ## Run a benchmark, by default that of raftkvs (ONLY=name; `make bench-list` has the names)

# The parts of `make test-long` and of CI.

# Run all cases of the tests of which `make test` runs a part.
test-bulk: $(DIST)
	npx vitest run --project bulk $(VITEST_FLAGS)

# Fail if the kernel, the node or the launcher has too few of its branches covered. vitest.config.ts has the floor.
coverage-floor: $(DIST)
	npx vitest run --project floor --coverage --coverage.reporter=text-summary --coverage.include='runtime/{kernel,node,launch}/**/*.ts'

# Run the tests named *.long.ts, without the oracle.
test-slow: $(DIST)
	npx vitest run --project long $(VITEST_FLAGS)

# Run those of them that CI has time for.
test-slow-ci: $(DIST)
	npx vitest run --project ci $(VITEST_FLAGS)

# The endurance subjects that CI has time for, two at once. Each has its seed, which chooses its sizes.
ENDURANCE_SLICE := raftkvs 7 instances 1 run 1
endurance-ci: $(DIST)
	printf 'ONLY=endurance-%s SEED=%s\n' $(ENDURANCE_SLICE) | xargs -P 2 -I {} sh -c '{} npx tsx test/soak/run.ts'

# Compare the built checker with TLC on the whole oracle, with and without optimisations.
oracle: $(DIST)
	npx vitest run --project oracle $(VITEST_FLAGS)

# The first half of that, which takes a third of the time.
oracle-ci: $(DIST)
	npx vitest run --project oracle -t 'with optimisations' $(VITEST_FLAGS)

# Check all models of the systems and of the manual twice, once with a clock that is 100 times too fast (ONLY=system).
fast-clock: $(DIST)
	MODELS=all npx vitest run --project bulk test/checker/fast-clock.test.ts --testTimeout 3600000 $(if $(ONLY),-t '$(ONLY)')

# Compare depth-first and parallel searches with TLC on every algorithm of the oracle.
oracle-orders: $(MODULES)
	ORACLE=all npx vitest run --project bulk test/checker/oracle.test.ts --testTimeout 900000

# Run raftkvs, the job queue and the orders under seeded delays, kills, partitions and losses of data (SEED=n to replay).
racetest: $(DIST)
	npx vitest run --project race

# Test only the build and the prompts.
test-dist: $(DIST)
	MPCAL_TEST_BULK=1 npx vitest run test/package test/cli/repl.test.ts test/systems/shared/prompt.test.ts
	npx vitest run --project long test/package/{bundle,killed-search}

# Also install the package, and test that.
test-package: test-dist
	npx vitest run --project long test/package/pack.

# Fail if the compiled specs are out of date.
check-generated: $(MODULES)
	npx tsx tools/bundling/generate.ts --check

# Fail if the generated reference is out of date, or if an export has no comment.
check-reference: $(MODULES) $(REFERENCE_MODULES)
	node node_modules/ts7/bin/tsc -p tools/reference --checkers 1
	npx tsx tools/reference/generate.ts --check

# Fail if a golden file, the table of operators or a mutant is out of date.
check-current: $(MODULES)
	VITEST_MAX_WORKERS=1 npx vitest run --reporter=dot promises/mutants.test specs/mutants/files.test emit/golden.test compiler/catalogue.test

# The mutants of the specs (SYSTEM=raftkvs for those of one).
check-spec-mutants: mutants
	npx tsx test/specs/check-models.ts mutants $(SYSTEM)

# The mutants of the code (ONLY='kernel one-backup' for areas or single ones).
check-code-mutants: $(MODULES)
	npx tsx test/promises/check-mutants.ts $(ONLY)

# Draw mutants at random from the core or from FOLDER, and list those that `make test` misses (COUNT=n, SEED=n, ARGS).
random-mutants: $(DIST)
	npx tsx test/promises/random/campaign.ts $(FOLDER) --count $(or $(COUNT),200) --seed $(or $(SEED),1) $(ARGS)

# Other checks, and generated files.

# Follow every step of the explorer in the oracle's models of up to 250,000 states (COUNT=n), and compare with TLC.
explorer-oracle: $(MODULES)
	COUNT=$(or $(COUNT),250000) npx vitest run --project long against-tlc.long.ts

# Walk at random through the models that are too large to check.
sim: $(MODULES)
	npx tsx test/specs/check-models.ts walks

# Give 100,000 random requests to etcd and to raftkvs, and compare the answers (COUNT=n, SEED=n).
etcd-oracle: $(MODULES)
	COUNT=$(or $(COUNT),100000) npx vitest run --project etcd random-requests.etcd.ts

# Write specs/*/mutants/: the specs, each with a defect from test/specs/mutants.
mutants: $(MODULES)
	npx tsx test/specs/mutants/write.ts

# Try faulty bindings and edited specs on all systems; writes test/conformance/README.md (PART=bindings or specs, SYSTEM=name).
conformance: $(DIST)
	npx tsx test/conformance/run.ts $(addprefix --part ,$(PART)) $(addprefix --system ,$(SYSTEM))

# Take the README's picture of the playground (needs Chromium).
picture: $(DIST)
	npx tsx test/web/picture.ts docs/tools/playground.png
	npx tsx test/web/tutorial-pictures.ts

# Each of these is one large round of the campaign of its name, from seed 1 (COUNT=n, SEED=n).

fuzz: COUNT ?= 1000000
fuzz-net: COUNT ?= 1000000
fuzz-http: COUNT ?= 1000000
fuzz-grpc: COUNT ?= 1000000
mailbox-schedules: COUNT ?= 5000
raftkvs-faults: COUNT ?= 500
crdt-faults: COUNT ?= 500
replication-faults: COUNT ?= 500
random-specs: COUNT ?= 500
random-liveness: COUNT ?= 2000
random-systems: COUNT ?= 5000
random-pluscal: COUNT ?= 2500
random-temporal: COUNT ?= 1000
oracle-editor: COUNT ?= 1000
random-specs: SEED ?= 100
fuzz fuzz-net fuzz-http fuzz-grpc mailbox-schedules raftkvs-faults crdt-faults replication-faults random-specs random-liveness random-systems random-pluscal random-temporal oracle-editor: $(DIST)
	ONLY=$@ COUNT=$(COUNT) SEED=$(or $(SEED),1) npx tsx test/soak/run.ts

# The benchmarks. `make bench-list` shows the comment above each.

bench-list:
	@awk -F : '/^bench-[a-z]+: / { printf "  make bench ONLY=%-14s %s\n", substr($$1, 7), substr(last, 3) } { last = $$0 }' Makefile

bench-%:
	@echo 'There is no benchmark "$*". These exist:'; $(MAKE) --silent bench-list; exit 2

# Measure raftkvs: library, and then tails with two sizes and grpc, if etcd is on the PATH.
bench-raftkvs: bench-library
	@if command -v etcd >/dev/null; then \
	  $(MAKE) bench-tails ARGS= && $(MAKE) bench-tails ARGS='--pairs 1000000' && $(MAKE) bench-grpc ARGS=; \
	else echo 'etcd is not on the PATH, so nothing was compared with it. See tools/bench/README.md.'; fi

# Measure the library of raftkvs at 1, 10 and 100 clients, and a put with a million keys.
bench-library: $(DIST)
	npx tsx tools/bench/raftkvs.ts
	npx tsx tools/bench/raftkvs.ts --growth 1000000

# Measure the gRPC throughput of raftkvs and etcd with h2load.
bench-grpc: $(DIST)
	npx tsx tools/bench/raftkvs-grpc.ts $(ARGS)

# Measure tail latency and restarts with 300,000 pairs, beside etcd (ARGS='--pairs 50000 --rate 500').
bench-tails: $(DIST)
	npx tsx tools/bench/raftkvs-tails.ts $(ARGS)

# Measure the memory and the directory of one raftkvs server, as it stores 150,000 values and overwrites them.
bench-size: $(DIST)
	npx tsx tools/bench/raftkvs-size.ts

# Measure the HTTP API of raftkvs beside etcd's JSON gateway.
bench-http: $(DIST)
	npx tsx tools/bench/raftkvs-http.ts

# Measure the delay of events with 1,000 watchers, beside etcd.
bench-watch: $(DIST)
	npx tsx tools/bench/raftkvs-watch.ts $(ARGS)

# Measure raftkvs with mutual TLS beside plain TCP.
bench-tls: $(DIST)
	npx tsx tools/bench/raftkvs.ts --tls

# Measure a round trip beside plain sockets, and the throughput of mailboxes.
bench-net: $(DIST)
	npx tsx tools/bench/round-trip.ts
	npx tsx tools/bench/net.ts

# Measure typed calls beside channels, and a durable archetype beside a loop on LevelDB.
bench-calls: $(DIST)
	npx tsx tools/bench/calls.ts

# Measure a million waiting instances on LevelDB and PostgreSQL (ARGS='--count 50000 --only leveldb').
bench-instances: $(DIST)
	npx tsx tools/bench/instances.ts $(ARGS)

# Measure workflows of three tasks on PostgreSQL, beside the DBOS that is installed in DBOS_DIR.
bench-workflows: $(DIST)
	npx tsx tools/bench/workflows.ts $(ARGS)

# Measure a replicated variable with one writer, and with five that contend.
bench-replicated: $(DIST)
	npx tsx tools/bench/replicated.ts

# Measure the bytes, disk writes and time for one change of a set, from 1,000 to 100,000 elements.
bench-crdt: $(DIST)
	npx tsx tools/bench/crdt.ts

# Measure raftkvs under the workloads A to F of YCSB.
bench-ycsb: $(DIST)
	npx tsx tools/bench/raftkvs.ts --workloads A,B,C,D,E,F --clients 100

# Measure the checker beside the TLC in TLA2TOOLS_JAR, and update docs/reference/performance.md (BASE=commit compares with that).
bench-checker: $(DIST)
	npx tsx tools/bench/checker.ts $(if $(BASE),--base $(BASE)) $(ARGS)

# Measure a trace specification on Raft logs.
bench-tla: $(DIST)
	npx tsx tools/bench/tla.ts

# Measure the trace view on a recorded run of 100,000 events (needs Chromium).
bench-view: $(DIST)
	npx tsx tools/bench/trace-view.ts

# Measure how the compiler scales, and time it on raftkvs (ARGS='--only labels --size 300').
bench-compiler: $(DIST)
	npx tsx tools/bench/compiler.ts $(ARGS)

# Time diagnostics, hover and completion after a keystroke.
bench-editor: $(MODULES)
	npx tsx tools/bench/editor.ts

# Measure the checker without each of its optimisations.
bench-optimisations: $(MODULES)
	npx tsx tools/bench/optimisations.ts

# Measure the operations on values.
bench-values: $(MODULES)
	npx tsx tools/bench/values.ts
