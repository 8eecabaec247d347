# How the daemon is started. A small heap, because it holds only a few kilobytes. Its code runs too rarely to be worth optimising.
# With --no-lazy, the snapshot holds all functions compiled, also Node's own.
# With --no-rehash-snapshot, hash tables keep the seed of the image, which saves a seventh of the start.
node='node --max-old-space-size=64 --max-semi-space-size=1 --no-opt --no-sparkplug --regexp-interpret-all --no-regexp-peephole-optimization --no-lazy --no-rehash-snapshot --single-threaded --no-warnings'
# A startup snapshot of Node with the daemon's code. Debian's Node has none of its own, and takes more than twice as long to start without one.
loaded=/usr/local/lib/microovn/microovnd.blob
