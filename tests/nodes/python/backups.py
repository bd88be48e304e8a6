"""A primary with backups, for what must converge in an idle cluster. Arguments are guarantees."""

import sys

import stampede


class Backups(stampede.Node):
    """Node 0 counts its writes, and sends the count with its value until each backup has it."""

    def on_start(self):
        self.count, self.value = next(reversed(list(self.env.disk.entries())), (0, None))
        if self.env.id != 0 and self.env.is_planted("backup-forgets"):
            self.count, self.value = 0, None
        self.reads = 0
        self.behind = set()
        self.publish()

    def publish(self):
        self.env.report(committed=self.count + self.reads, data={"value": self.value})
        if self.env.id == 0:
            self.behind = {1, 2}
            self.on_timer(None)

    def store(self, count, value):
        self.count, self.value = count, value
        self.env.disk.append((count, value))
        self.env.disk.sync()

    def on_request(self, request):
        if self.env.id != 0:
            return self.env.reply_error(request, "temporarily-unavailable")
        if request["type"] == "read":
            self.reads += self.env.is_planted("counts-reads")
            self.env.reply(request, self.value)
        else:
            self.store(self.count + 1, request["value"])
            self.env.reply(request)
        self.publish()

    def on_timer(self, timer):
        for backup in sorted(self.behind):
            self.env.send(backup, "Value", [self.count, self.value])
        if self.behind and not self.env.is_planted("sends-once"):
            self.env.set_timer("resend", 0.05)

    def on_message(self, message):
        if message.type == "Has":
            if message.body == self.count:
                self.behind.discard(message.sender)
            return
        if message.body[0] > self.count:
            self.store(*message.body)
            self.publish()
        self.env.send(0, "Has", self.count)


stampede.serve(
    Backups,
    name="t",
    messages=["Value", "Has"],
    timers=["resend"],
    workload="register",
    checks=["convergence"],
    defects=dict.fromkeys(["sends-once", "counts-reads", "backup-forgets"], "a defect"),
    guarantees=sys.argv[1:],
    faults=stampede.Faults(crashes=0),
    progress="whole-network",
)
