// The client table: the latest operation executed for each client, and its result.
#ifndef STAMPEDE_CORE_VSR_CLIENT_TABLE_H_
#define STAMPEDE_CORE_VSR_CLIENT_TABLE_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/core/hash.h"
#include "stampede/core/values/shared_rows.h"
#include "stampede/core/vsr/types.h"

namespace stampede::vsr {

// Only executed operations change the table. So when a view change drops operations that were only
// prepared, the table is still right.
//
// A bounded table forgets clients. If a forgotten client looked like a new one, a late copy of its
// request would be executed again. So where the table is bounded, a client first registers, by an
// operation in the log. The number of that operation names the client's session, and each request
// names its session. A client whose session is gone receives an Evicted.
class ClientTable {
 public:
  struct Row {
    ClientId client;
    OpNumber session;  // 0 where clients do not register
    RequestNumber request;
    OpNumber op;
    std::string result;
    STAMPEDE_FIELDS(Row, client, session, request, op, result)

    std::uint64_t digest = 0;  // of the fields
    STAMPEDE_LEFT_OUT(digest)
  };

  // The client's row; null when there is none. O(log clients).
  const Row* Find(ClientId client) const;

  // Records that `request` of `client` was executed as `op`. A client without a row gets one.
  void Record(ClientId client, RequestNumber request, OpNumber op, std::string result);

  // Opens session `op` for the client.
  void Register(ClientId client, OpNumber op);
  // If there are more than `most` rows, removes the row whose latest operation is the oldest.
  // Returns whether it removed one. O(clients).
  bool EvictOver(std::size_t most);

  void Clear();
  std::size_t size() const { return rows_.size(); }

  // Equal for equal tables. Constant time.
  std::uint64_t Digest() const { return digest_; }

  using WireRow = std::tuple<ClientId, OpNumber, RequestNumber, OpNumber, std::string>;
  std::vector<WireRow> ToWire() const;
  bool FromWire(std::vector<WireRow> rows);

  STAMPEDE_FIELDS(ClientTable, rows_)
  STAMPEDE_LEFT_OUT(digest_)

 private:
  // RowOf() returns the client's row, a new one if there was none, and takes its digest out of
  // digest_. Changed() puts the digest back when the caller has changed the row.
  Row& RowOf(ClientId client);
  void Changed(Row& row);

  struct ByClient {
    std::uint64_t operator()(const Row& row) const { return row.client.value(); }
  };

  internal::SharedRows<Row, ByClient> rows_;
  std::uint64_t digest_ = 0;  // the sum of the rows' digests
};

}  // namespace stampede::vsr

#endif  // STAMPEDE_CORE_VSR_CLIENT_TABLE_H_
