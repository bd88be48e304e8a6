"""Keeps a set in the server that the first argument names, through that server's own library."""

import json
import sys
import urllib.request


def sql(connection, element):
    with connection, connection.cursor() as cursor:
        if element is not None:
            cursor.execute("insert into elements values (%s)", [element])
            connection.commit()
            return None
        cursor.execute("select element from elements")
        return [row[0] for row in cursor.fetchall()]


def postgresql(host, element):
    import psycopg2

    return sql(psycopg2.connect(host=host, dbname="postgres", connect_timeout=2), element)


def galera(host, element):
    import pymysql

    waits = "set wsrep_sync_wait = 1"
    return sql(pymysql.connect(host=host, user="client", database="d", init_command=waits), element)


def zookeeper(host, element):
    from kazoo.client import KazooClient

    client = KazooClient(host)
    try:
        client.start(timeout=4)
        if element is not None:
            client.create(f"/set/{element}", makepath=True)
            return None
        client.ensure_path("/set")
        client.sync("/set")
        return [int(name) for name in client.get_children("/set")]
    finally:
        client.stop()


def rabbitmq(host, element):
    """The queue takes back what was not acknowledged when the connection ends."""
    import pika

    with pika.BlockingConnection(pika.ConnectionParameters(host)) as connection:
        channel = connection.channel()
        channel.queue_declare("set", durable=True, arguments={"x-queue-type": "quorum"})
        if element is not None:
            channel.confirm_delivery()
            channel.basic_publish("", "set", str(element), mandatory=True)
            return None
        return list({int(body) for body in iter(lambda: channel.basic_get("set")[2], None)})


def mongodb(host, element):
    """The library finds the primary."""
    import pymongo

    options = {"replicaset": "rs", "w": "majority", "readConcernLevel": "linearizable"}
    with pymongo.MongoClient(host, serverSelectionTimeoutMS=20_000, **options) as client:
        if element is not None:
            client.d.elements.insert_one({"_id": element})
            return None
        return [one["_id"] for one in client.d.elements.find()]


def initiate():
    """Makes a replica set of the three MongoDBs, and fails until it has a primary."""
    import pymongo

    admin = pymongo.MongoClient("mongo-0", directConnection=True).admin
    if "setName" not in admin.command("ismaster"):
        members = [{"_id": i, "host": f"mongo-{i}"} for i in range(3)]
        admin.command("replSetInitiate", {"_id": "rs", "members": members})
    sys.exit("primary" not in admin.command("ismaster"))


def http(host, element):
    """Puts a file, or returns the listing of the folder."""
    url = f"http://{host}:8888/set/" + ("" if element is None else str(element))
    how = {} if element is None else {"data": b"there", "method": "PUT"}
    request = urllib.request.Request(url, headers={"Accept": "application/json"}, **how)
    with urllib.request.urlopen(request, timeout=4) as response:
        return json.load(response) if element is None else None


def nginx(host, element):
    listing = http(host, element)
    return listing and [int(entry["name"]) for entry in listing]


def seaweedfs(host, element):
    listing = http(host, element)
    return listing and [int(entry["FullPath"].split("/")[-1]) for entry in listing["Entries"]]


if sys.argv[1] == "initiate":
    initiate()
for line in sys.stdin:
    request = json.loads(line)
    try:
        value = globals()[sys.argv[1]](request["host"], request.get("element"))
        print(json.dumps({} if value is None else {"value": value}), flush=True)
    except Exception as error:
        print("fails:", repr(error))
        print('{"error": "timeout"}', flush=True)
