// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// The protocols and the simulator, in a worker, so that the page stays quick meanwhile.

async function webAssembly() {
  importScripts('lab-runtime.js');
  const bytes = await (await fetch('lab.wasm')).arrayBuffer();
  return (await TeaVM.wasmGC.load(new Uint8Array(bytes))).exports;
}

/** The same program as JavaScript, for browsers without WebAssembly GC: slower, and packed. */
async function plain() {
  const packed = await fetch('lab-plain.pack');
  const text = await new Response(packed.body.pipeThrough(new DecompressionStream('gzip'))).blob();
  const address = URL.createObjectURL(text);
  importScripts(address);
  URL.revokeObjectURL(address);
  return self;
}

const stages = location.search === '?plain' ? plain() : webAssembly().catch(plain);

onmessage = async ({data: {id, call, args}}) => {
  let program;
  try {
    program = await stages;
  } catch (e) {
    const needs = 'a browser such as Chrome 80, Firefox 113 or Safari 16.4';
    postMessage({id, failure: `The simulator does not start here. It needs ${needs}. (${e.message})`});
    return;
  }
  try {
    postMessage({id, answer: program[call](...args)});
  } catch (e) {
    postMessage({id, failure: String(e.message || e)});
  }
};
