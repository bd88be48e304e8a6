#include "stampede/core/vsr/client_table.h"

#include <algorithm>
#include <utility>

#include "stampede/core/fingerprint.h"

namespace stampede::vsr {

const ClientTable::Row* ClientTable::Find(ClientId client) const {
  const auto row = rows_.find(client.value());
  return row == rows_.end() ? nullptr : &*row;
}

void ClientTable::Record(ClientId client, RequestNumber request, OpNumber op, std::string result) {
  Row& row = RowOf(client);
  row.request = request;
  row.op = op;
  row.result = std::move(result);
  Changed(row);
}

void ClientTable::Register(ClientId client, OpNumber op) {
  Row& row = RowOf(client);
  row.session = row.op = op;
  row.request = RequestNumber(0);
  row.result.clear();
  Changed(row);
}

ClientTable::Row& ClientTable::RowOf(ClientId client) {
  Row& row = rows_.Write(client.value());
  row.client = client;
  digest_ -= row.digest;
  return row;
}

void ClientTable::Changed(Row& row) {
  row.digest = Fingerprint(row);
  digest_ += row.digest;
}

bool ClientTable::EvictOver(std::size_t most) {
  if (rows_.size() <= most) return false;
  const auto oldest = std::min_element(rows_.begin(), rows_.end(),
                                       [](const Row& a, const Row& b) { return a.op < b.op; });
  digest_ -= oldest->digest;
  rows_.Erase(oldest->client.value());
  return true;
}

std::vector<ClientTable::WireRow> ClientTable::ToWire() const {
  std::vector<WireRow> rows;
  for (const Row& row : rows_)
    rows.emplace_back(row.client, row.session, row.request, row.op, row.result);
  return rows;
}

bool ClientTable::FromWire(std::vector<WireRow> rows) {
  Clear();
  for (WireRow& given : rows) {
    Row& row = RowOf(std::get<0>(given));
    std::tie(row.client, row.session, row.request, row.op, row.result) = std::move(given);
    Changed(row);
  }
  return size() == rows.size();
}

void ClientTable::Clear() {
  rows_ = {};
  digest_ = 0;
}

}  // namespace stampede::vsr
