// An object store like Amazon S3, as a role of a layout. docs/object-store.md shows how to use it,
// and cites the documented behavior that it follows.
#ifndef STAMPEDE_CORE_CALLS_OBJECT_STORE_H_
#define STAMPEDE_CORE_CALLS_OBJECT_STORE_H_

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/calls/calls.h"  // IWYU pragma: export
#include "stampede/core/contract/cluster.h"
#include "stampede/core/effects.h"
#include "stampede/core/fields.h"
#include "stampede/core/fingerprint.h"
#include "stampede/core/groups/layout.h"
#include "stampede/core/process/fault_hits.h"
#include "stampede/core/shared_map.h"

namespace stampede {

// The store never crashes. Like any node, it may be slow, paused or cut off until the run heals.
// By default it does all that S3 does.
constexpr LayoutRole ObjectStoreRole(std::string_view name = "store",
                                     StoreKind kind = StoreKind::kS3) {
  return {.name = name, .crashes = 0, .restarts = false, .store = kind};
}

// The version of an object. As in S3 it is a hash of the content, so it comes back if that does.
struct ETag {
  std::uint64_t hash = 0;
  STAMPEDE_FIELDS(ETag, hash)

  std::string ToString() const {
    std::string text = "#";
    for (int shift = 60; shift >= 48; shift -= 4) text += "0123456789abcdef"[hash >> shift & 15];
    return text;
  }
  std::string AsData() const { return ToString(); }
  void AddTo(Hasher& hasher) const { hasher.Add(hash); }
};

enum class StoreStatus : std::uint8_t {
  kOk,
  kNotFound,            // 404
  kPreconditionFailed,  // 412
  kInternalError,       // 500: the call may have taken effect
  kSlowDown,            // 503: it has not
  kConflict,            // 409: a conditional put has met a concurrent write, and has no effect
};
constexpr auto EnumNames(StoreStatus) {
  return Names("ok", "not-found", "precondition-failed", "internal-error", "slow-down", "conflict");
}

// A request to the store. It goes over HTTP, so only a retry repeats it: the network never does.
template <class M>
concept StoreRequest = requires {
  requires M::kIsStoreRequest;
};

// Value is the content of an object: any field type, such as a variant of your file formats.
template <class Value>
struct ObjectStore {
  struct GetObject {
    static constexpr bool kIsStoreRequest = true;
    std::string key;
    CallId call = {};
    STAMPEDE_FIELDS(GetObject, key, call)
  };
  struct PutObject {
    static constexpr bool kIsStoreRequest = true;
    static constexpr bool kIsStoreWrite = true;
    std::string key;
    Value value;
    bool if_absent = false;             // If-None-Match: *
    std::optional<ETag> if_match = {};  // compare-and-swap; kNotFound if there is no object
    CallId call = {};
    STAMPEDE_FIELDS(PutObject, key, value, if_absent, if_match, call)
  };
  // Succeeds also if there is no such object.
  struct DeleteObject {
    static constexpr bool kIsStoreRequest = true;
    static constexpr bool kIsStoreWrite = true;
    std::string key;
    CallId call = {};
    STAMPEDE_FIELDS(DeleteObject, key, call)
  };
  // One page of keys, in the order of their bytes. Pages do not come from one snapshot.
  struct ListObjects {
    static constexpr bool kIsStoreRequest = true;
    std::string prefix = {};
    std::string after = {};  // only greater keys are listed
    CallId call = {};
    std::string token = {};  // of the previous page. It takes the place of `after`
    STAMPEDE_FIELDS(ListObjects, prefix, after, call, token)
  };
  using Request = std::variant<GetObject, PutObject, DeleteObject, ListObjects>;

  struct StoreReply {
    StoreStatus status = StoreStatus::kOk;
    std::optional<Value> value = {};     // of a get
    std::optional<ETag> etag = {};       // of a get or a put
    std::vector<std::string> keys = {};  // of a list
    bool truncated = false;              // more keys may follow: see NextPage()
    CallId call = {};
    std::string next_token = {};  // of a truncated list: opaque, and new on each page
    STAMPEDE_FIELDS(StoreReply, status, value, etag, keys, truncated, call, next_token)

    bool ok() const { return status == StoreStatus::kOk; }
    // The request for the rest of the list that this page answers; none after the last page.
    std::optional<ListObjects> NextPage(const ListObjects& list) const {
      if (!truncated) return std::nullopt;
      return ListObjects{list.prefix, keys.empty() ? list.after : keys.back(), {}, next_token};
    }
    CallError error() const {
      if (status == StoreStatus::kSlowDown) return CallError::kRejected;
      return status == StoreStatus::kInternalError ? CallError::kUnknown : CallError::kNone;
    }
  };

  // The protocol's Message.
  template <class... Own>
  using MessagesWith =
      std::variant<Own..., GetObject, PutObject, DeleteObject, ListObjects, StoreReply>;
  // What a caller keeps in its state.
  template <class Purpose>
  using Calls = stampede::Calls<Request, StoreReply, Purpose>;

  // The state of the store's node.
  struct Server {
    SharedMap<std::string, Value> objects;
    // S3 lists up to 1,000 keys at a time. No short run would need a second page of those.
    std::uint32_t page_size = 3;
    // What lists show while they are stale: the objects before the first call under that fault.
    std::optional<SharedMap<std::string, Value>> stale_objects = {};
    STAMPEDE_FIELDS(Server, objects, page_size, stale_objects)

    // Executes the request under the run's faults, and sends the reply.
    template <class P, StoreRequest M>
    void Serve(const Context<P>& context, NodeId from, const M& request, Effects<P>& out) {
      static_assert(kHasObjectStore<P>, "add stampede::ObjectStoreRole() to kLayout");
      out.Assert(context.group().role->store != StoreKind::kNone,
                 "only a replica of an ObjectStoreRole serves objects");
      StoreReply reply = ReplyUnder(context.store_faults, request);
      reply.call = request.call;
      out.Send(from, std::move(reply));
    }

   private:
    template <class M>
    StoreReply ReplyUnder(const StoreFaults& faults, const M& request) {
      const auto fail = [](internal::FaultHit::Kind fault, StoreStatus status) {
        internal::ReportHitInStep(fault);
        return StoreReply{.status = status};
      };
      if (faults.stale_lists != stale_objects.has_value())
        stale_objects = faults.stale_lists ? std::optional(objects) : std::nullopt;
      if (faults.throttling)
        return fail(internal::FaultHit::kStoreThrottling, StoreStatus::kSlowDown);
      if (faults.errors_before)
        return fail(internal::FaultHit::kStoreErrorBefore, StoreStatus::kInternalError);
      if constexpr (std::is_same_v<M, PutObject>) {
        if (faults.conflicts && (request.if_absent || request.if_match.has_value()))
          return fail(internal::FaultHit::kStoreConflict, StoreStatus::kConflict);
      }
      StoreReply reply = Execute(request);
      if (faults.errors_after)
        return fail(internal::FaultHit::kStoreErrorAfter, StoreStatus::kInternalError);
      if constexpr (std::is_same_v<M, ListObjects>) {
        CutPage(faults, request, reply);
        if (reply.truncated) reply.next_token = TokenAfter(request, reply);
      }
      return reply;
    }

    // A token is the number of its page, a colon, and the last key so far.
    static std::string PositionOf(const ListObjects& list) {
      return list.token.empty() ? list.after : list.token.substr(list.token.find(':') + 1);
    }
    static std::string TokenAfter(const ListObjects& list, const StoreReply& page) {
      return std::to_string(std::strtoull(list.token.c_str(), nullptr, 10) + 1) + ":" +
             (page.keys.empty() ? PositionOf(list) : page.keys.back());
    }

    // A store that skips deleted keys may end a page before it knows whether another key follows.
    static void CutPage(const StoreFaults& faults, const ListObjects& list, StoreReply& page) {
      if (faults.empty_pages) {
        internal::ReportHitInStep(internal::FaultHit::kStoreEmptyPage);
        page = {.truncated = true};
      } else if (faults.short_pages && page.keys.size() > 1) {
        internal::ReportHitInStep(internal::FaultHit::kStoreShortPage);
        page.keys.resize(1 + Fingerprint(std::tuple(list.prefix, PositionOf(list), list.call)) %
                                 (page.keys.size() - 1));
        page.truncated = true;
      }
    }

    StoreReply Execute(const GetObject& get) const {
      const Value* value = objects.Find(get.key);
      if (value == nullptr) return {.status = StoreStatus::kNotFound};
      return {.value = *value, .etag = ETag{Fingerprint(*value)}};
    }
    StoreReply Execute(const PutObject& put) {
      const Value* old = objects.Find(put.key);
      if (put.if_match.has_value() && old == nullptr) return {.status = StoreStatus::kNotFound};
      if (old != nullptr &&
          (put.if_absent || (put.if_match.has_value() && put.if_match->hash != Fingerprint(*old))))
        return {.status = StoreStatus::kPreconditionFailed};
      objects.Put(put.key, put.value);
      return {.etag = ETag{Fingerprint(put.value)}};
    }
    StoreReply Execute(const DeleteObject& erase) {
      objects.Erase(erase.key);
      return {};
    }
    StoreReply Execute(const ListObjects& list) const {
      StoreReply fresh = PageOf(objects, list);
      if (!stale_objects.has_value()) return fresh;
      StoreReply stale = PageOf(*stale_objects, list);
      if (stale != fresh) internal::ReportHitInStep(internal::FaultHit::kStoreStaleList);
      return stale;
    }
    StoreReply PageOf(const SharedMap<std::string, Value>& all, const ListObjects& list) const {
      StoreReply page;
      const std::string after = PositionOf(list);
      for (auto next = all.lower_bound(std::max(list.prefix, after));
           next != all.end() && next->first.starts_with(list.prefix) && !page.truncated; ++next) {
        if (!after.empty() && next->first == after) continue;
        page.truncated = page.keys.size() >= std::max(page_size, 1u);
        if (!page.truncated) page.keys.push_back(next->first);
      }
      return page;
    }
  };
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_CALLS_OBJECT_STORE_H_
