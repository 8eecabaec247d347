// Emulates `process.parentPort` of an Electron utility process in a process forked by Node. See electron-double.ts.
import { EventEmitter } from 'node:events';

const ports = new Map();
const parentPort = new EventEmitter();
process.parentPort = parentPort;

function createPort(id) {
  const emitter = new EventEmitter();
  emitter.start = () => {};
  emitter.close = () => emitter.emit('close');
  emitter.postMessage = (data) => process.send({ port: id, data });
  ports.set(id, emitter);
  return emitter;
}

// As in Electron, messages wait for the first listener.
parentPort.once('newListener', () => setImmediate(listen));

const listen = () =>
  process.on('message', ({ message, ports: ids, port: to, data }) => {
    if (to === undefined) parentPort.emit('message', { data: message, ports: ids.map(createPort) });
    else ports.get(to).emit('message', { data });
  });

// Listening for messages keeps a forked process running, so exit explicitly when the parent disconnects.
process.on('disconnect', () => process.exit(1));
