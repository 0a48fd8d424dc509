#!/usr/bin/python3
"""A client that loses no message: a quorum queue, publisher confirms, and acknowledgements after the work.

    AMQP_URL=amqp://USER:PASSWORD@192.0.2.130 python3 orders.py publish    # each line of the input is a message
    AMQP_URL=amqp://USER:PASSWORD@192.0.2.130 python3 orders.py consume

Both print a message when it is done, and connect again after a failure. So a message may arrive twice.
"""

import os
import sys
import time
from collections.abc import Iterator

import pika
from pika.adapters.blocking_connection import BlockingChannel
from pika.adapters.utils.connection_workflow import AMQPConnectorException

QUEUE = "orders"
FAILURES = (pika.exceptions.AMQPError, AMQPConnectorException, OSError)


def channels(url: str) -> Iterator[BlockingChannel]:
    """Yields a channel on a new connection each time the caller has given up the former one."""
    parameters = pika.URLParameters(url)
    # A broker that has lost its power closes no connection. Missing heartbeats reveal that.
    parameters.heartbeat = 5
    while True:
        try:
            with pika.BlockingConnection(parameters) as connection:
                channel = connection.channel()
                channel.queue_declare(QUEUE, durable=True, arguments={"x-queue-type": "quorum"})
                yield channel
        except FAILURES as error:
            report(error)


def report(error: Exception) -> None:
    print(f"connecting again after {error!r}", file=sys.stderr)
    time.sleep(0.5)


def publish(url: str) -> None:
    line = sys.stdin.readline()
    for channel in channels(url):
        try:
            channel.confirm_delivery()
            while line:
                message = line.rstrip("\n")
                # Returns when a majority of the brokers has the message on disk.
                channel.basic_publish("", QUEUE, message.encode(), mandatory=True)
                print(message, flush=True)
                line = sys.stdin.readline()
            return
        except FAILURES as error:
            report(error)


def consume(url: str) -> None:
    for channel in channels(url):
        try:
            channel.basic_qos(prefetch_count=100)
            for delivery, _properties, body in channel.consume(QUEUE):
                print(body.decode(), flush=True)
                channel.basic_ack(delivery.delivery_tag)
        except FAILURES as error:
            report(error)


if __name__ == "__main__":
    verbs = {"publish": publish, "consume": consume}
    if len(sys.argv) != 2 or sys.argv[1] not in verbs or "AMQP_URL" not in os.environ:
        sys.exit(__doc__)
    verbs[sys.argv[1]](os.environ["AMQP_URL"])
