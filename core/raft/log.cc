#include "stampede/core/raft/log.h"

#include "stampede/core/fingerprint.h"
#include "stampede/core/show.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/value_writer.h"

namespace stampede::raft {

std::string RequestId::Name() const {
  if (request == 0) return "leader";
  const std::uint64_t incarnation = client >> 16;
  return NodeId::Client(static_cast<std::uint16_t>(client)).ToString() +
         (incarnation == 0 ? "" : "'" + std::to_string(incarnation)) + "#" +
         std::to_string(request);
}

std::string Entry::ToString() const {
  if (kind != EntryKind::kGroup && request == 0) return "no-op (term " + Show(term) + ")";
  const std::string what =
      kind == EntryKind::kGroup ? "group " + group.ToString() : operation.ToString();
  return Name() + " " + what + " (term " + Show(term) + ")";
}

LogData Log::AsData() const {
  LogData data{last(), dropped(), {}};
  for (Index i = first(); i <= last(); ++i) data.entries.push_back((*this)[i]);
  return data;
}

void Log::WriteData(internal::ValueWriter& out) const {
  internal::WriteValue(out, internal::LogView(*this, first().value()));
}

std::string Log::ToString() const {
  if (empty()) return "empty";
  std::string text = std::to_string(size()) + (size() == 1 ? " entry" : " entries");
  if (dropped() == size()) return text + ", all dropped";
  if (dropped() > 0) text += ", the first " + std::to_string(dropped()) + " dropped";
  return text + ", the last " + Show(At(size()));
}

void Sessions::Set(key_type client, ClientSession session) {
  const std::size_t before = size();
  value_type& row = rows_.Write(client);
  if (size() == before) digest_ -= Fingerprint(row);
  row = {client, std::move(session)};
  digest_ += Fingerprint(row);
}

const ClientSession& Sessions::at(key_type client) const {
  const auto row = find(client);
  STAMPEDE_CHECK(row != end(), "the client has a session");
  return row->second;
}

bool Sessions::FromWire(std::vector<value_type> rows) {
  *this = {};
  for (value_type& row : rows) Set(row.first, std::move(row.second));
  return size() == rows.size();
}

bool Snapshot::FromWire(std::optional<State> state) {
  *this = state.has_value() ? Snapshot(*std::move(state)) : Snapshot();
  return !body_ || (body_->state.machine.get() != nullptr && body_->state.log.last() == index());
}

Snapshot::Body::Body(State all) : state(std::move(all)), digest(Fingerprint(state)) {}

std::string Snapshot::ToString() const {
  return body_ ? "up to entry " + Show(index()) : "none";
}

}  // namespace stampede::raft
