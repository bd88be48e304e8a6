# Does with a project of `stampede new --library` what its README says, and then breaks the library.
#
# cmake -DLANGUAGE=c|rust -DBUILD=<our build> -DCOMPILER=... -P library.cmake
cmake_minimum_required(VERSION 3.25)
include(${CMAKE_CURRENT_LIST_DIR}/common.cmake)
find_program(CARGO cargo)
if(LANGUAGE STREQUAL rust AND NOT CARGO)
  message("This test is skipped: cargo is not installed")
  return()
endif()
new_folder(library-${LANGUAGE})
if(LANGUAGE STREQUAL rust)
  # Inside a workspace, as a member and not as one.
  file(WRITE ${work}/Cargo.toml "[workspace]\n  members = [ # don't sort\n  \"crates/*\",\n]\n")
  file(MAKE_DIRECTORY ${work}/crates)
  run(${CMAKE_COMMAND} -E chdir ${work}/crates ${PREFIX}/bin/stampede new member --library rust)
  run(${CMAKE_COMMAND} -E chdir ${work}/crates/member ${CARGO} metadata --offline --format-version 1)
endif()
run(${CMAKE_COMMAND} -E chdir ${work} ${PREFIX}/bin/stampede new demo --library ${LANGUAGE})
set(in_project ${CMAKE_COMMAND} -E chdir ${work}/demo)

function(replace file old new)
  file(READ ${work}/demo/${file} text)
  string(REPLACE "${old}" "${new}" changed "${text}")
  if(changed STREQUAL text)
    message(FATAL_ERROR "${file} lacks ${old}")
  endif()
  file(WRITE ${work}/demo/${file} "${changed}")
endfunction()

function(expect code pattern)
  execute_process(COMMAND ${in_project} ${program} ${ARGN} RESULT_VARIABLE result OUTPUT_VARIABLE output ERROR_VARIABLE output)
  if(NOT result EQUAL code OR NOT output MATCHES "${pattern}")
    message(FATAL_ERROR "${ARGN}: expected ${code} and ${pattern}, got ${result}\n${output}")
  endif()
  set(output "${output}" PARENT_SCOPE)
endfunction()

if(LANGUAGE STREQUAL c)
  run(${in_project} ${CMAKE_COMMAND} -B build -G Ninja -DCMAKE_PREFIX_PATH=${PREFIX} -DCMAKE_CXX_COMPILER=${COMPILER}
      "-DCMAKE_CXX_FLAGS=-Wall -Wextra -Werror" "-DCMAKE_C_FLAGS=-std=c11 -Wall -Wextra -Werror")
  set(build ${in_project} ${CMAKE_COMMAND} --build build)
  run(${build})
  run(${in_project} ctest --test-dir build --no-tests=error)
  set(program build/demo)
  set(library standin/standin.c)
  set(check "message->index <= self->last)")
  set(broken_check "message->index < 3)")
  set(claim "assert\\(message->index < 3\\) holds in standin_receive, at standin.c:[0-9]+")
else()
  run(rustc -vV)
  string(REGEX MATCH "host: ([^\n]+)" host "${output}")
  set(ENV{CARGO_BUILD_TARGET} ${CMAKE_MATCH_1})
  set(program target/${CMAKE_MATCH_1}/debug/demo)
  string(REGEX MATCH "[0-9.]+" version "${output}")
  if(version VERSION_GREATER_EQUAL 1.85)
    replace(Cargo.toml 2021 2024)
  endif()
  set(ENV{CXX} "${cached} ${COMPILER}")
  set(build ${in_project} ${CARGO} build --offline)
  set(ENV{PATH} "${PREFIX}/bin:$ENV{PATH}")
  run(${in_project} ${CARGO} test --offline)
  if(output MATCHES "warning" OR NOT output MATCHES " 3 passed")
    message(FATAL_ERROR "cargo test: ${output}")
  endif()
  set(library standin/src/lib.rs)
  set(check "last <= self.last(), ")
  set(broken_check "last < 3, ")
  set(claim "Rust does not panic at [a-z/]*src/lib.rs:[0-9]+: a follower is ahead of the primary")
endif()

# The stand-ins call rand() and iterate over a HashMap. A run must not depend on those before it, or on its process.
# It also prints no caveat.
expect(0 "(Hunting|[0-9,]+ runs, 0 findings)[^\n]*\nFaults that are off: [^\n]*\n1,000 runs, .*\nNothing found\\." hunt --runs 1000 --seed 1 --repeat-every 1)
if(LANGUAGE STREQUAL c)  # Rust does not promise the order of a HashMap across its versions
  # The golden fingerprint. A commit that changes it says why.
  expect(0 [["fingerprint":"15992972572974391159"]] hunt --runs 200 --seed 1 --format json)
endif()
expect(5 "never reached" hunt --runs 1 --seed 1 --require all)
if(output MATCHES "read-errors|short-writes|garbage")
  message(FATAL_ERROR "a library has no files, so no hunt can cover their faults: ${output}")
endif()
expect(1 "\nVIOLATION .*\\| appended c[0-9]#1 " hunt --seed 1 --defect sends-early)

file(GLOB_RECURSE object ${work}/demo/*main*.o)
list(FILTER object INCLUDE REGEX "/main(\\.cc)?\\.o$")
file(TIMESTAMP ${object} before "%s.%f")
replace(${library} "${check}" "${broken_check}")
if(LANGUAGE STREQUAL rust)  # a second node in the same program saves a build
  file(READ ${work}/demo/src/main.rs one_node)
  replace(src/main.rs "fn main() {" [[
struct Slip;
impl stampede::Node for Slip {
    fn start(_: &[&[u8] ]) -> Self { Slip }
    fn receive(&mut self, _: usize, _: &[u8]) {}
    fn tick(&mut self) {}
    fn propose(&mut self, _: &str) -> bool { false }
    fn status(&self, _: &mut stampede::Status) {}
    fn act(&mut self, _: &str, _: Option<usize>) -> bool { false }
}
fn main() {
    if std::env::var("SLIP").is_ok() { stampede::main::<Slip>() }]])
endif()
run(${build})
if(LANGUAGE STREQUAL rust)
  set(ENV{SLIP} 1)
  expect(1 "VIOLATION[^\n]*declares `actions` if the node has `fn act`" hunt --seed 1 --no-shrink)
  unset(ENV{SLIP})
  file(WRITE ${work}/demo/src/main.rs "${one_node}")
endif()
file(TIMESTAMP ${object} after "%s.%f")
if(NOT before STREQUAL after)
  message(FATAL_ERROR "an edit of the library has compiled C++")
endif()
expect(1 "VIOLATION[^\n]*${claim}" hunt --seed 1)
if(LANGUAGE STREQUAL rust AND version VERSION_GREATER_EQUAL 1.65)
  if(NOT output MATCHES "panic in standin::Replica::receive" OR output MATCHES "panic in demo::main")
    message(FATAL_ERROR "the callers of a panic: ${output}")
  endif()
endif()
string(REGEX MATCH "save ([0-9]+)" command "${output}")
expect(0 "scenarios/" save ${CMAKE_MATCH_1})
expect(1 "${claim}" run scenarios)
replace(${library} "${broken_check}" "${check}")
run(${build})
expect(0 "all as expected" run scenarios)

if(LANGUAGE STREQUAL c)
  # The fields of a description are compared by name. One more random number does not move the ticks.
  replace(${library} " || rand() % 2 == 0" "")
  replace(node.c "stampede_send(to, message->is_ack ? Ack : Append, message, sizeof(*message))"
          "stampede_send_described(to, message->is_ack ? Ack : Append, message, sizeof(*message), \"{\\\"lease\\\":1}\")")
  run(${build})
  file(COPY_FILE ${work}/demo/${program} ${work}/demo/old)
  replace(node.c ":1}" ":2}")
  replace(node.c "  return node;" "  (void)rand();\n  return node;")
  replace(${library} "{.is_ack = true, " "{.is_ack = true, .committed = 7, ")
  run(${build})
  set(compare compare --baseline ./old --runs 20 --scenarios 0)
  expect(1 "(Append|Ack).lease" ${compare})
  expect(0 "" ${compare} --ignore Append.lease,Ack.lease)
  # So is a change of the bytes that the description omits.
  replace(node.c ":2}" ":1}")
  run(${build})
  expect(1 "Ack.bytes_digest" ${compare})
  # And one behind the bytes that a timeline shows, in a record that is not the last of its step.
  file(READ ${work}/demo/node.c plain)
  foreach(tail 1 2)
    file(COPY_FILE ${work}/demo/${program} ${work}/demo/old)
    file(WRITE ${work}/demo/node.c "${plain}")
    replace(node.c "  stampede_store(" "  const char note[300] = {[299] = ${tail}};\n  stampede_store(note, sizeof(note));\n  stampede_store(")
    replace(node.c "standin_load(" "if (records[i].size != 300) standin_load(")
    run(${build})
  endforeach()
  expect(1 "writes with another" ${compare})
  expect(2 "STAMPEDE_LASTING_FAULTS" hunt --faults crash)

  # An optional function needs its macro, and its signature.
  file(WRITE ${work}/demo/node.c "${plain}bool node_read(void* node, stampede_bytes command) { return node_propose(node, command); }\n")
  run(${build})
  expect(2 "node_read is never called: #define STAMPEDE_READS" hunt)
  file(WRITE ${work}/demo/node.c "${plain}")
  file(WRITE ${work}/demo/slips.c [[#include "stampede/hosted/library/api.h"
bool node_act(void* node, const char* action);
void synced(uint64_t token) { stampede_sync(synced, token); }
]])
  block()
    set(program cc)
    expect(1 "error: conflicting types for [^ ]*node_act.*error: [^\n]*(_Generic|generic association)" -fsyntax-only -I${PREFIX}/include slips.c)
  endblock()

  # A command that is applied twice violates a guarantee that the project does not name.
  replace(node.c "  return standin_propose(" "  standin_propose(node, command.data, command.size);\n  return standin_propose(")
  run(${build})
  expect(4 "VIOLATION applies-once.*#define STAMPEDE_WAIVES \"applies-once\"" hunt --runs 300 --seed 1)
  expect(1 "VIOLATION applies-once" hunt --runs 300 --seed 1 --guarantees applies-once)
  file(APPEND ${work}/demo/config.h "#define STAMPEDE_WAIVES \"applies-once\"\n")
  run(${build})
  expect(0 "\nNothing found\\." hunt --runs 300 --seed 1)
else()
  # The optional functions, and a panic that cannot unwind.
  replace(Cargo.toml "[profile.dev]" "[profile.dev]\npanic = \"abort\"")
  replace(build.rs ".compile()" [[.waives(&["applies-once"]).compile_with(stampede::build::Extras { options: &["limit=9|3"], actions: &["poke NODE"] })]])
  replace(src/main.rs "stampede::send(to, kind, message.encode())" [[stampede::send_described(to, kind, message.encode(), "hello")]])
  replace(src/main.rs "    fn status(" [[
    fn read(&mut self, command: &str) -> bool {
        stampede::serve_read(stampede::applied(), command);
        true
    }
    fn act(&mut self, action: &str, target: Option<usize>) -> bool {
        stampede::sync(if action == "poke" { target.unwrap() as u64 } else { 0 });
        true
    }
    fn synced(&mut self, token: u64) {
        assert!(token != 2 || stampede::option("limit") != 3, "r2 is never poked");
    }
    fn status(]])
  run(${build})
  expect(1 "r2 is never poked.*options: limit=3.*action poke-r2" hunt --seed 1 --disable linearizability)
  # A finding records an option that has its first value too.
  expect(1 "VIOLATION linearizability.*options: limit=9" hunt --seed 1 --set limit=9)
  expect(1 "{hello}" hunt --seed 1 --set limit=9 --defect sends-early --disable linearizability)
endif()

# The primary stops its heartbeats soon after a proposal, so only the next one repairs a backup that has stayed behind.
if(LANGUAGE STREQUAL c)
  replace(standin/standin.h "  standin_entry* log;" "  standin_entry* log;\n  int idle_ticks;")
  replace(${library} "  if (self->id != 0) return false;" "  if (self->id != 0) return false;\n  self->idle_ticks = 0;")
  replace(${library} "if (self->id != 0) return;"
          "if (self->id != 0 || (self->committed == self->last && ++self->idle_ticks > 20)) return;")
  run(${build})
  expect(1 "VIOLATION convergence.*no client has sent a new request since healing" hunt --runs 3000 --seed 1 --shrink-for 1s)
endif()
