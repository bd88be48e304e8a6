"""A mock of the payment provider. It charges once for each idempotency key."""

from common import always, serve

keys: dict[int, str] = {}  # by order


def charge(order: int, key: str) -> None:
    print("charge of order", order, "with key", key)
    always(keys.setdefault(order, key) == key, "no order is charged twice")


serve({"/charge": charge})
