"""A node passes each message of its clients to all peers, until they have acknowledged it."""

import stampede

DEFECTS = {
    "sends-once": "A message that is lost on its way is not sent again.",
    "acknowledges-from-memory": "A node acknowledges what a peer sends, and does not store it.",
}


class Broadcaster(stampede.Node):
    def on_start(self) -> None:
        self.messages: set[int] = set(self.env.disk.entries())
        self.owed = {peer: set(self.messages) for peer in self.env.peers}
        self.spread()

    def on_request(self, request: stampede.Request) -> None:
        if request["type"] == "read":
            return self.env.reply(request, self.messages)
        self.store([request["message"]])
        self.env.reply(request)
        for owed in self.owed.values():
            owed.add(request["message"])
        self.spread()

    def store(self, messages: list[int]) -> None:
        for message in messages:
            if message not in self.messages:
                self.messages.add(message)
                self.env.disk.append(message)
        self.env.disk.sync()

    def spread(self) -> None:
        for peer, owed in self.owed.items():
            if owed:
                self.env.send(peer, "Spread", sorted(owed))
                self.env.set_timer("again", 0.1)
            if self.env.is_planted("sends-once"):
                owed.clear()

    def on_timer(self, timer: stampede.Timer) -> None:
        self.spread()

    def on_message(self, message: stampede.Message) -> None:
        if message.type == "Stored":
            return self.owed[message.sender].difference_update(message.body)
        if self.env.is_planted("acknowledges-from-memory"):
            self.messages.update(message.body)
        self.store(message.body)
        self.env.send(message.sender, "Stored", message.body)


stampede.serve(
    Broadcaster,
    name="broadcast",
    messages=["Spread", "Stored"],
    timers=["again"],
    defects=DEFECTS,
    workload="broadcast",
    faults=stampede.Faults(crashes=0),
    progress="whole-network",
)
