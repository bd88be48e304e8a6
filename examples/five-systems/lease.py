"""r0 grants a lock for a limited time. Its tokens keep a late holder from a resource."""

import stampede

DEFECTS = {
    "forgets-the-lease": "After a restart the lock is free at once.",
    "trusts-its-clock": "The server does not allow for a clock that runs fast.",
}
LEASE = 0.03  # seconds of true time
DRIFT = 0.5


class Lock(stampede.Node):
    def on_start(self) -> None:
        self.token: int = self.env.disk.get("token", 0)
        self.fence: int = self.env.disk.get("fence", 0)
        self.free_at = 0.0
        if self.token and not self.env.is_planted("forgets-the-lease"):
            self.hold()

    def hold(self) -> None:
        margin = 1 if self.env.is_planted("trusts-its-clock") else 1 + DRIFT
        self.free_at = self.env.now + LEASE * margin

    def on_request(self, request: stampede.Request) -> None:
        if self.env.id != 0:
            self.env.reply_error(request)
        elif request["type"] == "acquire" and self.env.now > self.free_at:
            self.token += 1
            self.hold()
            self.save("token", self.token)
            self.env.reply(request, self.token)
        elif request["type"] == "release" and request["token"] == self.token:
            self.free_at = 0.0
            self.env.reply(request)
        elif request["type"] == "write" and request["token"] >= self.fence:
            self.fence = request["token"]
            self.save("fence", self.fence)
            self.env.reply(request)
        else:
            self.env.reply_error(request, "precondition-failed")

    def save(self, key: str, value: int) -> None:
        self.env.disk.put(key, value)
        self.env.disk.sync()


stampede.serve(
    Lock,
    name="lease",
    defects=DEFECTS,
    workload="lock",
    lease=LEASE,
    clocks=stampede.Clocks(drift=DRIFT, jump=0),
    faults=stampede.Faults(crashes=0),
    progress="whole-network",
)
