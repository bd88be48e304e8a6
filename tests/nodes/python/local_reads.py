"""A register without a leader. Each replica answers reads itself, while it hears all the others."""

import stampede

BEAT, LEASE = 0.02, 0.09


class Register(stampede.Node):
    """A write locks its version at all replicas, and then unlocks it. Reads wait for that."""

    def on_start(self):
        self.peers = [node for node in range(3) if node != self.env.id]
        self.version, self.value, self.is_locked = [0, 0], None, False
        self.heard, self.writes, self.waiting = {}, {}, []
        self.env.set_timer("beat", BEAT)

    def on_timer(self, timer):
        self.env.set_timer("beat", BEAT)
        for peer in self.peers:
            self.env.send(peer, "Beat", None)

    def on_request(self, request):
        if any(self.env.now > self.heard.get(peer, -1e9) + LEASE for peer in self.peers):
            return self.env.reply_error(request, "temporarily-unavailable")
        self.waiting.append(request)
        self.serve()

    def serve(self):
        while self.waiting and not self.is_locked:
            request = self.waiting.pop(0)
            if request["type"] == "read":
                self.env.reply(request, self.value)
                continue
            self.version = [self.version[0] + 1, self.env.id]
            self.value, self.is_locked = request["value"], True
            self.writes[self.version[0]] = (request, set(self.peers))
            for peer in self.peers:
                self.env.send(peer, "Lock", [self.version, self.value])

    def unlock(self, version):
        self.is_locked &= version != self.version
        self.serve()

    def on_message(self, message):
        body = message.body
        if message.type == "Beat":
            self.heard[message.sender] = self.env.now
        elif message.type == "Lock":
            if body[0] > self.version:
                self.version, self.value, self.is_locked = body[0], body[1], True
            self.env.send(message.sender, "Locked", body[0])
        elif message.type == "Unlock":
            self.unlock(self.version if self.env.is_planted("unlocks-any-version") else body)
        elif body[0] in self.writes:
            request, missing = self.writes[body[0]]
            missing.discard(message.sender)
            if not missing:
                del self.writes[body[0]]
                self.env.reply(request)
                for peer in self.peers:
                    self.env.send(peer, "Unlock", body)
                self.unlock(body)


stampede.serve(
    Register,
    name="t",
    messages=["Beat", "Lock", "Locked", "Unlock"],
    timers=["beat"],
    workload="register",
    defects={"unlocks-any-version": "a defect"},
    faults=stampede.Faults(crashes=0, restarts=False),
    clocks=stampede.Clocks(drift=0.01, jump=0),
    progress="whole-network",
)
