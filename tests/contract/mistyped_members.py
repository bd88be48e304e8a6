"""mistyped_members.py COMPILER [FLAG...]: each row of the contract, mistyped, is a compile error.

The classes go through Main<P> or a GoogleTest macro. Each error must name its class and member, and
show the right signature.
"""

import re
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tools"))
import contract

PRELUDE = """
#include "stampede/core/abd/abd.h"
#include "stampede/core/parts/composed.h"
#include "stampede/posix/posix.h"
#include "stampede/testing/gtest.h"
#include "stampede/testing/main.h"
#include "tests/contract/parts.h"
using namespace stampede;
struct Wrong {};
using Store = Part<Abd, "store">;
struct StoreConfig { Store::Config store; STAMPEDE_FIELDS(StoreConfig, store) };
struct Embeds {
  using Config = StoreConfig;
  struct Replica { Store::Member store; STAMPEDE_FIELDS(Replica, store) };
  using Message = NoMessages;
};
template <class P> struct Handled {
  using Message = std::variant<Ping>;
  using Replica = State;
  using Client = User;
  using Operation = int;
  using Result = int;
  static void OnMessage(const StepContext<P>&, State&, NodeId, const Ping&, Effects<P>&);
  static void OnInvoke(const StepContext<P>&, User&, const Invoke<P>&, Effects<P>&);
};
struct Node {
  static constexpr auto kMessages = Names("Ping");
  explicit Node(hosted::Env&);
  void OnMessage(const hosted::Message&);
};
struct Invariant {
  static constexpr InvariantInfo kInfo = {"holds", ""};
  std::optional<Violation> After(const auto&, const auto&);
};
"""

# By table: a class C with the MEMBER, and the protocol P that uses it.
SUBJECTS = {
    "protocol_rows": "struct C : Handled<C> { MEMBER }; using P = C;",
    "log_rows": "struct C : Handled<C> { using LoggedOperation = int; MEMBER }; using P = C;",
    "aim_rows": "struct C { MEMBER }; struct P : Handled<P> { using Aim = C; };",
    "part_rows": "struct C : Embeds { MEMBER }; struct P : Composed<C, Store> {};",
    "config_rows": "struct C : StoreConfig { MEMBER }; struct Own : Embeds { using Config = C; };"
    "struct P : Composed<Own, Store> {};",
    "node_rows": "struct C : Node { MEMBER }; using P = Hosted<C>;",
    "program_rows": "struct C { MEMBER }; using P = Posix<C>;",
    "invariant_rows": "struct C : Invariant { MEMBER };",
}

# What the other classes leave out: an overload beside a right one, and a copy of the state.
KINDS = """struct C {
  using Message = std::variant<Ping, User>;
  using Replica = std::variant<State, User>;
  using X = const StepContext<C>&;
  using Out = Effects<C>&;
  static void OnStart(X, State&, const Boot<C>&, Out);
  static void OnMessage(X, State&, NodeId, const auto&, Out);
  static void OnMessage(X, User&, NodeId, const User&, Out);
  MEMBER
}; using P = C;"""
OVERLOADS = [
    ("OnStart", "static void OnStart(X, User&, Out);"),
    ("OnStart", "static void OnStart(User&, const Boot<C>&, Out);"),
    ("OnStart", "static void OnStart(X, User&, Boot<C>&, Out);"),
    ("OnStart", "void OnStart(X, User&, const Boot<C>&, Out);"),
    ("OnStart", "static void OnStart(X, User, const Boot<C>&, Out);"),
    ("OnStart", "static void OnStart(X, User&, const Boot<C>&, Effects<C>);"),
    ("OnMessage", "static void OnMessage(X, User&, const Ping&, Out);"),
    ("OnMessage", "static void OnMessage(X, User&, NodeId, Ping&, Out);"),
    ("OnMessage", "static void OnMessage(X, User&, const Ping&, NodeId, Out);"),
    ("Vary", "static void Vary(std::uint64_t, Cluster<C>);"),
    ("Vary", "static Cluster<C> Vary(std::uint64_t, const Cluster<C>&);"),
    ("Pending", "static std::string Pending(const Context<C>&, const Replica&);"),
    ("kConverges", "static constexpr bool kConverges() { return true; }"),
    ("kConverges", "bool kConverges = true;"),
    ("Timeout", "private: static Duration Timeout(const Cluster<C>&);"),
]


def mistyped(row):
    if row.kind == "TYPE":
        return f"private: struct {row.name} {{}};"
    if row.name == "kMain":  # any constant will do until the program starts
        return "int kMain;"
    if re.match("k[A-Z]", row.name):
        return f"static constexpr Wrong {row.name} = {{}};"
    return f"static void {row.name}(Wrong);"


def main():
    rows = contract.read_rows()
    headers = "".join((contract.ROOT / header).read_text() for header in contract.HEADERS)
    assert len(rows) == len(re.findall(r"^STAMPEDE_(?!BEGIN)", headers, re.MULTILINE))
    cases = [(row, SUBJECTS[row.table].replace("MEMBER", mistyped(row))) for row in rows]
    for name, member in OVERLOADS:
        row = next(row for row in rows if row.name == name)
        cases.append((row, KINDS.replace("MEMBER", member)))
    row = next(row for row in rows if row.name == "AtEnd")
    cases.append((row, "struct C final : Invariant { void AtEnd(const auto& seen); };"))

    source, invariants = PRELUDE, []
    for number, (row, subject) in enumerate(cases):
        use = ("Main<P>(0, nullptr)", "EXPECT_SURVIVES(P)")[number % 2]
        if row.table == "invariant_rows":
            invariants.append(f"case{number}::C")
            source += f"namespace case{number} {{ {subject} }}\n"
        else:
            source += f"namespace case{number} {{ {subject} void Use() {{ {use}; }} }}\n"
    source += f"""struct Checked : Least<Checked> {{
      using Invariants = InvariantSet<Checked, {", ".join(invariants)}>;
    }};
    int main() {{ return Main<Checked>(0, nullptr); }}"""

    command = [*sys.argv[1:], "-xc++", "-"]
    output = subprocess.run(command, input=source, capture_output=True, text=True, check=False)
    # gcc names the instantiation before the error, and clang after it.
    errors = re.findall(r"error: .*?(\w+ must be this public member: .*)", output.stderr)
    named = re.findall(r"(\w+)Row::Expected<case(\d+)::C, false>", output.stderr)
    missed = [
        f"{row.name} in: {subject}"
        for number, (row, subject) in enumerate(cases)
        if (row.name, str(number)) not in named
        or not any(
            f"{row.name} must be this public member: {row.signature}" in error for error in errors
        )
    ]
    if missed:
        sys.exit(output.stderr[-3000:] + "\nNo error with the signature of\n" + "\n".join(missed))
    print(f"{len(cases)} mistyped members, {output.stderr.count('error:')} errors")


if __name__ == "__main__":
    main()
