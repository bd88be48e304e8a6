// The writer. It opens by claiming an epoch in the manifest, and fencing the WAL with an empty
// entry. After any surprise it closes, forgets its state, and may open again later.
#include "lsm.h"

namespace {

using enum stampede::StoreStatus;
using Writer = Lsm::Writer;
using harness::Outcome;

struct WriterStep {
  const Lsm::Context& context;
  Writer& self;
  Lsm::Effects& out;

  bool Has(Defect defect) const { return context.config.defect.Has(defect); }
  void Call(Store::Request request, For purpose) {
    Lsm::Call(context, self, std::move(request), purpose, out);
  }
  void ReadManifest() { Call(Store::GetObject{"manifest"}, For::kManifest); }
  void Append(Rows rows, For purpose) {
    Call(Store::PutObject{KeyOf("wal/", ++self.slot), Table{std::move(rows)},
                          !Has(Defect::kOverwritesWal)},
         purpose);
  }
  void Answer(const harness::Result& result) {
    const harness::Request& request = self.queue.front();
    out.Send(stampede::NodeId::Client(request.client), harness::Reply{request.number, result});
    self.queue.pop_front();
    self.is_busy = false;
  }
  void SayAlive() {
    for (const stampede::NodeId other : context.group().members()) {
      if (other != context.self) out.Send(other, Lsm::Alive());
    }
  }
  void Close() {
    if (self.is_busy) Answer({Outcome::kTimeout});  // its write may be in the WAL
    while (!self.queue.empty()) Answer({Outcome::kTemporarilyUnavailable});
    auto calls = std::move(self.calls);
    self = Writer();
    self.calls = std::move(calls);
    Lsm::OnMessage(context, self, context.self, Lsm::Alive(), out);
  }

  // The result of the first request, and the row that it writes.
  std::pair<harness::Result, Rows> Evaluate() const {
    const harness::Operation& operation = self.queue.front().operation;
    const std::string key = operation.key.value_or("");
    if (operation.value.has_value()) return {{}, {{key, *operation.value}}};
    const auto row = self.rows.find(key);
    if (row == self.rows.end()) return {{Outcome::kKeyDoesNotExist}, {}};
    if (!operation.to.has_value()) return {{.value = row->second}, {}};
    if (row->second != operation.from) return {{Outcome::kPreconditionFailed}, {}};
    return {{}, {{key, *operation.to}}};
  }
  void Apply(const Rows& rows, bool is_in_table) {
    for (const auto& [key, value] : rows) {
      self.rows[key] = value;
      if (!is_in_table) self.memtable[key] = value;
    }
  }
  void ServeNext() {
    if (!self.calls.empty() || self.queue.empty()) return;
    self.is_busy = true;
    const Rows change = Evaluate().second;
    change.empty() ? ReadManifest() : Append(change, For::kWal);
  }

  // A read needs the epoch, or another writer may have acknowledged later writes. A write needs a
  // slot that was never collected: then no earlier put can have taken it, such as a fence.
  void CheckManifest() {
    const bool has_epoch = self.manifest.epoch == self.epoch;
    const Rows before = self.memtable;
    if (self.is_busy) {
      const auto [result, change] = Evaluate();
      const bool has_slot = self.slot > self.manifest.flushed || Has(Defect::kTrustsFreeSlot);
      if (change.empty() ? !has_epoch : !has_slot) return Close();
      Apply(change, false);
      Answer(result);
    }
    if (!has_epoch) return Close();
    SayAlive();
    if (self.slot < self.manifest.flushed + 3) return;
    self.manifest.flushed = self.slot;
    self.manifest.tables.push_back(KeyOf("table/", self.manifest.version) + KeyOf("-", self.slot));
    Call(Store::PutObject{self.manifest.tables.back(),
                          Table{Has(Defect::kFlushSkipsWrite) ? before : self.memtable}},
         For::kTable);
  }

  // A failed flush is harmless: the memtable stays, and the next flush has another name.
  void Serve(const Done& done) {
    const bool ok = Says(done, kOk);
    if (done.purpose == For::kWal && ok) return ReadManifest();
    if (done.purpose == For::kManifest && ok) return CheckManifest();
    if (done.purpose == For::kTable && ok) return Lsm::Commit(context, self, For::kCommit, out);
    if (done.purpose == For::kCommit && ok) return self.memtable.clear();
    if (done.purpose == For::kCommit && Has(Defect::kDeletesUnknownCommit))
      return Call(Store::DeleteObject{self.manifest.tables.back()}, For::kList);
    // The conflict may be with an earlier attempt of the same put.
    if (done.purpose == For::kWal && Says(done, kPreconditionFailed) &&
        (!done.in_doubt || Has(Defect::kConflictMeansFailed)))
      Answer({Outcome::kTemporarilyUnavailable});
    if (done.purpose == For::kWal || done.purpose == For::kManifest) Close();
  }

  // List the WAL, claim an epoch, fence the WAL, check the epoch again, and replay.
  void Open(const Done& done) {
    if (done.purpose == For::kFence && Says(done, kPreconditionFailed))
      return Append({}, For::kFence);
    if (!Says(done, kOk) && !(done.purpose == For::kManifest && Says(done, kNotFound)))
      return Close();
    const Store::StoreReply& reply = *done.reply;
    // With a slow store, two silent writers would take over from each other for ever.
    if (self.epoch != 0) SayAlive();
    if (done.purpose == For::kList) {
      if (!reply.keys.empty()) self.slot = NumberIn(reply.keys.back());
      const auto next = reply.NextPage(std::get<Store::ListObjects>(done.request));
      return next.has_value() ? Call(*next, For::kList) : ReadManifest();
    }
    if (done.purpose == For::kManifest && self.epoch == 0) {
      // Since the list, the old writer may have flushed, and its slots may be free again.
      if (!Has(Defect::kFenceBehindFlush)) self.slot = std::max(self.slot, self.manifest.flushed);
      self.epoch = ++self.manifest.epoch;
      return Lsm::Commit(context, self, For::kClaim, out);
    }
    if (done.purpose == For::kClaim && !Has(Defect::kNoFence)) return Append({}, For::kFence);
    if (done.purpose == For::kClaim || done.purpose == For::kFence) return ReadManifest();
    if (done.purpose == For::kManifest) {
      if (self.manifest.epoch != self.epoch) return Close();
      self.to_read.assign(self.manifest.tables.begin(), self.manifest.tables.end());
      for (std::uint64_t slot = self.manifest.flushed + 1; slot <= self.slot; ++slot)
        self.to_read.push_back(KeyOf("wal/", slot));
    } else {
      Apply(std::get<Table>(*reply.value).rows, self.to_read.front().starts_with("table/"));
      self.to_read.pop_front();
    }
    self.is_open = self.to_read.empty();
    self.is_open ? out.SetTimer(Lsm::Tick(), {})
                 : Call(Store::GetObject{self.to_read.front()}, For::kReplay);
  }
};

}  // namespace

void Lsm::OnMessage(const Context& context, Writer& self, NodeId, const harness::Request& request,
                    Effects& out) {
  WriterStep step{context, self, out};
  self.queue.push_back(request);
  self.is_open ? step.ServeNext() : step.Answer({Outcome::kTemporarilyUnavailable});
}

void Lsm::OnMessage(const Context& context, Writer& self, NodeId, const Alive&, Effects& out) {
  if (!self.is_open) out.SetTimer(Tick(), kTick * stampede::Between(context.entropy, 2, 4));
}

void Lsm::OnTimer(const Context& context, Writer& self, const Tick&, Effects& out) {
  WriterStep step{context, self, out};
  out.SetTimer(Tick(), kTick);
  if (!self.calls.empty()) return;
  self.is_open ? step.ReadManifest() : step.Call(Store::ListObjects{"wal/"}, For::kList);
}

void Lsm::Continue(const Context& context, Writer& self, const Done& done, Effects& out) {
  WriterStep step{context, self, out};
  TakeManifest(self, done);
  self.is_open ? step.Serve(done) : step.Open(done);
  step.ServeNext();
}
