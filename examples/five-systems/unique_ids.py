"""Each node gives ids by itself. It reserves a block of numbers on its disk, to spare syncs."""

import stampede

DEFECTS = {
    "reserves-without-sync": "A block is used before its reservation is durable.",
    "resumes-its-block": "After a restart a node begins its latest block again.",
}
BLOCK = 8


class Generator(stampede.Node):
    def on_start(self) -> None:
        self.next = self.reserved = self.env.disk.get("reserved", 0)
        if self.env.is_planted("resumes-its-block"):
            self.next = max(0, self.reserved - BLOCK)

    def on_request(self, request: stampede.Request) -> None:
        if self.next == self.reserved:
            self.reserved += BLOCK
            self.env.disk.put("reserved", self.reserved)
            if not self.env.is_planted("reserves-without-sync"):
                self.env.disk.sync()
        self.env.reply(request, f"{self.env.id}-{self.next}")
        self.next += 1


stampede.serve(Generator, name="unique-ids", defects=DEFECTS, workload="unique-ids")
