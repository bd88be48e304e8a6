// A store whose nodes have roles. Each key belongs to one group of storage nodes, and a coordinator
// assigns the versions that order all writes.
//
//   put: get a version from the coordinator, then store the value on a majority of the key's group
//   get: read the records of a majority, then store the newest on a majority
//
// Two majorities overlap, so a get sees each operation that ended before it began (Attiya, Bar-Noy
// and Dolev, "Sharing Memory Robustly in Message-Passing Systems", JACM 1995).
#ifndef PROTOCOL_NAME_H_
#define PROTOCOL_NAME_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <variant>

#include "stampede/core/disk.h"
#include "stampede/core/protocol.h"

struct ProtocolName {
  static constexpr std::string_view kName = "protocol_name";
  static constexpr std::string_view kTitle = "a coordinator, and groups that store keys";

  // The replicas are coordinator, storage0.r0, ..., storage1.r0, ... Group sizes vary by run. Any
  // replica may restart with its disk, and a minority of each group may crash permanently.
  static constexpr stampede::LayoutRole kLayout[] = {
      {.name = "coordinator"}, {.name = "storage", .groups = 2, .size = {3, 5}}};

  enum class Defect : std::uint8_t { kNone, kForgetsVersions };
  friend constexpr auto EnumNames(Defect) { return stampede::Names("none", "forgets-versions"); }

  struct Config {
    Defect defect = Defect::kNone;
    stampede::Duration retry_every = stampede::Milliseconds(20);
    STAMPEDE_FIELDS(Config, defect, retry_every)
  };

  using Key = std::uint16_t;
  struct Record {
    std::uint64_t version = 0;
    std::uint64_t value = 0;
    STAMPEDE_FIELDS(Record, version, value)
  };

  // A client's three request types, each with its reply. A reply repeats the request's number.
  struct AskVersion {
    std::uint64_t number = 0;
    STAMPEDE_FIELDS(AskVersion, number)
  };
  struct Version {
    std::uint64_t number = 0;
    std::uint64_t version = 0;
    STAMPEDE_FIELDS(Version, number, version)
  };
  struct Find {
    std::uint64_t number = 0;
    Key key = 0;
    STAMPEDE_FIELDS(Find, number, key)
  };
  struct Found {
    std::uint64_t number = 0;
    Record record;
    STAMPEDE_FIELDS(Found, number, record)
  };
  struct Keep {
    std::uint64_t number = 0;
    Key key = 0;
    Record record;
    STAMPEDE_FIELDS(Keep, number, key, record)
  };
  struct Kept {
    std::uint64_t number = 0;
    STAMPEDE_FIELDS(Kept, number)
  };
  using Message = std::variant<AskVersion, Version, Find, Found, Keep, Kept>;

  enum class Timer : std::uint8_t { kRetry };
  friend constexpr auto EnumNames(Timer) { return stampede::Names("retry"); }

  // A node's state on disk. Each role uses its own field.
  struct Durable {
    std::uint64_t version = 0;
    stampede::SharedMap<Key, Record> records;
    STAMPEDE_FIELDS(Durable, version, records)
  };

  // Each role has its own state in memory, and its own handlers.
  struct Coordinator {
    std::uint64_t version = 0;  // the latest version that it assigned
    STAMPEDE_FIELDS(Coordinator, version)
  };
  struct Storage {
    stampede::SharedMap<Key, Record> records;
    STAMPEDE_FIELDS(Storage, records)
  };
  using Replica = std::variant<Coordinator, Storage>;
  static Replica NewReplica(const stampede::Context<ProtocolName>& context) {
    return context.group().Is("coordinator") ? Replica(Coordinator()) : Replica(Storage());
  }

  // The group that stores a key.
  static stampede::ReplicaGroup GroupOf(const stampede::ClusterLayout& layout, Key key) {
    return layout.Group("storage", key % layout.CountGroups("storage"));
  }

  // An operation that a client's user invokes. Its result is the key's value, which is 0 at first.
  struct Operation {
    Key key = 0;
    std::optional<std::uint64_t> put;  // empty for a get
    STAMPEDE_FIELDS(Operation, key, put)
  };
  using Result = std::uint64_t;

  enum class Question : std::uint8_t { kVersion, kFind, kKeep };
  friend constexpr auto EnumNames(Question) { return stampede::Names("version", "find", "keep"); }
  struct Client {
    Key key = 0;
    Record record;             // the record to store, or the newest one found so far
    std::uint64_t number = 0;  // number of the outstanding request, or of the next one
    Question question = Question::kVersion;
    stampede::ReplicaSet silent;  // replicas that have not replied yet
    STAMPEDE_FIELDS(Client, key, record, number, question, silent)
  };

  using Context = stampede::StepContext<ProtocolName>;
  using Effects = stampede::Effects<ProtocolName>;
  using Boot = stampede::Boot<ProtocolName>;
  using NodeId = stampede::NodeId;

  static void OnStart(const Context&, Coordinator& self, const Boot&, Effects& out);
  static void OnMessage(const Context&, Coordinator& self, NodeId from, const AskVersion&,
                        Effects& out);

  static void OnStart(const Context&, Storage& self, const Boot&, Effects& out);
  static void OnMessage(const Context&, Storage& self, NodeId from, const Find&, Effects& out);
  static void OnMessage(const Context&, Storage& self, NodeId from, const Keep&, Effects& out);

  static void OnStart(const Context&, Client& self, const Boot&, Effects& out);
  static void OnInvoke(const Context&, Client& self, const stampede::Invoke<ProtocolName>&,
                       Effects& out);
  static void OnMessage(const Context&, Client& self, NodeId from, const Version&, Effects& out);
  static void OnMessage(const Context&, Client& self, NodeId from, const Found&, Effects& out);
  static void OnMessage(const Context&, Client& self, NodeId from, const Kept&, Effects& out);
  static void OnTimer(const Context&, Client& self, Timer, Effects& out);

  // Generates a client's index-th operation for hunts.
  static Operation DrawOperation(const stampede::Cluster<ProtocolName>& cluster, std::uint64_t key,
                                 std::uint16_t client, std::uint64_t index);
  static bool ReadsOnly(const Operation& operation) { return !operation.put.has_value(); }

  static std::span<const stampede::DefectInfo> Defects() {
    static constexpr stampede::DefectInfo kDefects[] = {
        {.name = "forgets-versions",
         .what = "the coordinator counts its versions from 0 after a restart",
         .source = "planted to be found first",
         .invariant = "linearizability"}};
    return kDefects;
  }
};

#endif  // PROTOCOL_NAME_H_
