"""A web worker: it takes orders, and charges them through an outbox. BUG switches a bug on."""

import os
import threading
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import psycopg2.pool
from common import post, serve

BUG = os.environ.get("BUG", "")
DATABASE = "host=db dbname=postgres connect_timeout=2 keepalives_idle=2 tcp_user_timeout=3000"
pool = psycopg2.pool.ThreadedConnectionPool(0, 8, DATABASE)
pool.minconn = 8  # keep connections, but start without the database
has_work = threading.Event()


@contextmanager
def transaction() -> Iterator[Any]:
    connection = pool.getconn()
    try:
        with connection, connection.cursor() as cursor:
            yield cursor
    finally:
        pool.putconn(connection)


def place_order(order: int) -> None:
    with transaction() as db:
        db.execute("insert into orders values (%s) on conflict do nothing", [order])
        if db.rowcount == 0:
            return  # the customer has retried
        if BUG == "late-outbox":
            db.connection.commit()
        db.execute("insert into outbox (id) values (%s)", [order])
    has_work.set()


def paid_orders() -> list[int]:
    with transaction() as db:
        db.execute("select id from ledger order by id")
        return [order for (order,) in db]


def charge_next() -> bool:
    """Returns whether there was a job. Its lock expires, so that a dead worker cannot block it."""
    with transaction() as db:
        db.execute(
            """update outbox set locked_until = now() + '2s' where id =
               (select id from outbox where locked_until < now() limit 1 for update skip locked)
               returning id"""
        )
        if db.rowcount == 0:
            return False
        (order,) = db.fetchone()
    key = str(uuid.uuid4()) if BUG == "new-key" else f"order-{order}"
    post("provider", "/charge", order=order, key=key)
    with transaction() as db:
        db.execute("delete from outbox where id = %s", [order])
        # After a long pause the lock has expired, and another worker may have finished the job.
        if db.rowcount == 1 or BUG == "expired-lock":
            db.execute("insert into ledger values (%s)", [order])
    return True


def relay() -> None:
    while True:
        has_work.wait(1)
        has_work.clear()
        try:
            while charge_next():
                pass
        except (OSError, psycopg2.Error) as error:
            print("will retry:", error)


threading.Thread(target=relay, daemon=True).start()
serve({"/order": place_order, "/paid": paid_orders})
