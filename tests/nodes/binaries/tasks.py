"""Tasks of asyncio, threads and a set of strings. The argument is the other node."""

import asyncio
import contextlib
import sys


async def answer(_, writer):
    for name in asyncio.as_completed([asyncio.to_thread(str, name) for name in set("abc")]):
        writer.write((await name).encode())
    writer.close()


async def main():
    await asyncio.start_server(answer, "0.0.0.0", 7000)
    while True:
        await asyncio.sleep(0.2)
        with contextlib.suppress(OSError):
            reader, writer = await asyncio.open_connection(sys.argv[1], 7000)
            print("heard", (await reader.read()).decode())
            writer.close()


asyncio.run(main())
