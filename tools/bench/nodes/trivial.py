"""Nodes that pass a ball around. There are no clients, so each event is a round trip."""

import stampede


class Player(stampede.Node):
    def on_start(self) -> None:
        self.env.set_timer("serve", 0.001)

    def on_timer(self, timer: stampede.Timer) -> None:
        self.env.send(self.env.peers[0], "Ball", {"hits": 0})
        self.env.set_timer("serve", 0.05)

    def on_message(self, message: stampede.Message) -> None:
        if message.body["hits"] < 20:
            self.env.send(message.sender, "Ball", {"hits": message.body["hits"] + 1})


stampede.serve(Player, name="trivial", messages=["Ball"], timers=["serve"])
