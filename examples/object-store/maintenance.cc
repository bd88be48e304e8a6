// The compactor, the garbage collector, and the calls that they share with the writer.
#include <algorithm>

#include "lsm.h"

using enum stampede::StoreStatus;

void Lsm::Call(const Context& context, Caller& self, Store::Request request, For purpose,
               Effects& out) {
  self.calls.Send(context.group("store").replica(0), std::move(request), purpose, out);
}

// Replaces the manifest that the node has read by its changed copy.
void Lsm::Commit(const Context& context, Caller& self, For purpose, Effects& out) {
  ++self.manifest.version;
  Store::PutObject put{"manifest", self.manifest, !self.etag.has_value(), self.etag};
  if (context.config.defect.Has(Defect::kOverwritesManifest)) put.if_match.reset();
  Call(context, self, std::move(put), purpose, out);
}

void Lsm::TakeManifest(Caller& self, const Done& done) {
  if (done.purpose != For::kManifest || !Says(done, kOk)) return;
  self.manifest = std::get<Manifest>(*done.reply->value);
  self.etag = done.reply->etag;
}

void Lsm::OnTimer(const Context& context, Compactor& self, const Tick&, Effects& out) {
  out.SetTimer(Tick(), kTick * 2);
  if (self.calls.empty()) Call(context, self, Store::GetObject{"manifest"}, For::kManifest, out);
}

// Merges all tables into one. If the manifest has changed meanwhile, the work is lost.
void Lsm::Continue(const Context& context, Compactor& self, const Done& done, Effects& out) {
  if (!Says(done, kOk) || done.purpose == For::kCommit) return;
  TakeManifest(self, done);
  if (done.purpose == For::kTable && context.config.defect.Has(Defect::kCompactionDropsTables))
    return Call(context, self, Store::GetObject{"manifest"}, For::kClaim, out);
  if (done.purpose == For::kClaim) {  // takes the new manifest, but keeps its own list of tables
    const std::vector<std::string> tables = self.manifest.tables;
    self.manifest = std::get<Manifest>(*done.reply->value);
    self.manifest.tables = tables;
    self.etag = done.reply->etag;
  }
  if (done.purpose == For::kTable || done.purpose == For::kClaim)
    return Commit(context, self, For::kCommit, out);
  if (done.purpose == For::kManifest) {
    if (self.manifest.tables.size() < 2) return;
    self.to_read.assign(self.manifest.tables.begin(), self.manifest.tables.end());
    self.rows.clear();
  } else {
    for (const auto& [key, value] : std::get<Table>(*done.reply->value).rows)
      self.rows[key] = value;
    self.to_read.pop_front();
  }
  if (!self.to_read.empty())
    return Call(context, self, Store::GetObject{self.to_read.front()}, For::kReplay, out);
  self.manifest.tables = {KeyOf("table/", self.manifest.version)};
  Call(context, self, Store::PutObject{self.manifest.tables[0], Table{self.rows}}, For::kTable,
       out);
}

void Lsm::OnTimer(const Context& context, Collector& self, const Tick&, Effects& out) {
  out.SetTimer(Tick(), kTick * 2);
  if (self.calls.empty()) Call(context, self, Store::GetObject{"manifest"}, For::kManifest, out);
}

// A table's name has the version of the manifest that its commit must replace. Once that version is
// gone, a table that the manifest does not list never will be.
void Lsm::Continue(const Context& context, Collector& self, const Done& done, Effects& out) {
  if (!Says(done, kOk) || done.purpose == For::kCommit) return;
  TakeManifest(self, done);
  if (done.purpose == For::kManifest)
    return Call(context, self, Store::ListObjects{}, For::kList, out);
  if (const auto next = done.reply->NextPage(std::get<Store::ListObjects>(done.request)))
    Call(context, self, *next, For::kList, out);
  for (const std::string& key : done.reply->keys) {
    const bool is_garbage = key.starts_with("wal/")
                                ? NumberIn(key) < self.manifest.flushed
                                : key.starts_with("table/") &&
                                      std::ranges::count(self.manifest.tables, key) == 0 &&
                                      (NumberIn(key) < self.manifest.version ||
                                       context.config.defect.Has(Defect::kCollectsNewTables));
    if (is_garbage) Call(context, self, Store::DeleteObject{key}, For::kCommit, out);
  }
}
