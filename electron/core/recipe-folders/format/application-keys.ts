import { optional, required, section } from '../../../lib/files/shape/section.ts';
import { scalarOrCollectionShape, transformShape } from '../../../lib/files/shape/shape.ts';
import { scriptShape, strictLineShape } from '../../../lib/files/shape/values.ts';
import { variableNameShape } from './settings.ts';

const proxyShape = section('`application.proxy`', {
  title: required(strictLineShape(24), 'The name of the program, which the canvas shows.'),
  when: optional(variableNameShape, null, 'The `boolean` setting that turns it on. Default: it is always on.'),
  run: required(
    scriptShape,
    'Runs the proxy in the foreground, without any capability. It also gets the variables that `variables` has printed.',
  ),
  ready: required(scriptShape, 'Waits until the proxy can take connections. The application starts afterwards.'),
});

/** The shape of `application`. A script is the short form of a map with only `variables`. */
export const applicationShape = scalarOrCollectionShape(
  transformShape(scriptShape, (variables) => ({ variables, proxy: null })),
  section('`application`', {
    variables: required(
      scriptShape,
      'Runs in one member, and prints a line `NAME=VALUE` for each variable. The line `NAME<PATH` copies a file of that member, such as a certificate, and sets the variable to the path of the copy.',
    ),
    proxy: optional(
      proxyShape,
      null,
      'A server from the image of the nodes, which the application reaches on 127.0.0.1. It has the address of the client node, and so the same faults.',
    ),
  }),
);
