"""OpenStack Swift with its S3 interface: one process on loopback, which keeps objects in memory. Arguments: folder, port, key, secret."""
import os
import signal
import sys

from eventlet import GreenPool, listen, wsgi
from swift.account.server import AccountController
from swift.common import utils
from swift.common.ring import RingBuilder
from swift.common.wsgi import SwiftHttpProtocol, loadapp
from swift.container.server import ContainerController
from swift.obj.mem_server import ObjectController

CONFIGURATION = """
[DEFAULT]
swift_dir = {folder}
[pipeline:main]
pipeline = catch_errors cache s3api tempauth versioned_writes symlink proxy-server
[app:proxy-server]
use = egg:swift#proxy
account_autocreate = true
[filter:catch_errors]
use = egg:swift#catch_errors
[filter:cache]
use = egg:swift#memcache
memcache_servers = 127.0.0.1:1
[filter:s3api]
use = egg:swift#s3api
[filter:versioned_writes]
use = egg:swift#versioned_writes
allow_object_versioning = true
[filter:symlink]
use = egg:swift#symlink
[filter:tempauth]
use = egg:swift#tempauth
user_{account}_{user} = {secret} .admin
"""

folder, port, key, secret = sys.argv[1:]
signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
utils.eventlet_monkey_patch()
utils.HASH_PATH_SUFFIX = b"tests"
os.makedirs(f"{folder}/disk")
servers = GreenPool()


def serve(app, at):
    listener = listen(("127.0.0.1", at))
    servers.spawn(wsgi.server, listener, app, log_output=False, protocol=SwiftHttpProtocol)
    return listener.getsockname()[1]


for name, controller in ("account", AccountController), ("container", ContainerController), ("object", ObjectController):
    ring = RingBuilder(1, 1, 0)
    ring.add_dev({"region": 1, "zone": 1, "weight": 1, "ip": "127.0.0.1", "port": serve(controller({"devices": folder, "mount_check": "false"}), 0), "device": "disk"})
    ring.rebalance()
    ring.get_ring().save(f"{folder}/{name}.ring.gz")

account, user = key.split(":")
with open(f"{folder}/proxy.conf", "w", encoding="utf-8") as file:
    file.write(CONFIGURATION.format(folder=folder, account=account, user=user, secret=secret))
serve(loadapp(f"{folder}/proxy.conf"), int(port))
servers.waitall()
