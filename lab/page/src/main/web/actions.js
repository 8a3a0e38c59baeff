// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Builds the context menus of servers, links and messages. Selecting an item adds lines to the script.
import {line} from './message-faults.js';
import {faultsAt} from './script.js';

/**
 * Returns the latest fault of a kind on a server, for `endFault`. A fault such as "crash leader"
 * hits another server in each protocol, so a repair of the clicked name would miss the others.
 */
function lastFault(run, kind, name, ms) {
  const fault = run.faults.findLast(event => event.ms <= ms && event.what.includes(` ${kind} `) && event.what.includes(name));
  return fault && {fault, untilMs: ms + .001, needsLines: kind === 'isolate'}; // other links may be cut too
}

function serverMenu(run, {name}, ms, value) {
  const item = (label, ...faults) => ({label, ...faultsAt(ms, ...faults)});
  const repair = (label, kind, ...faults) => ({...item(label, ...faults), ends: lastFault(run, kind, name, ms)});
  const {life, removed} = run.at(name, ms);
  if (removed) return {title: name, items: []};
  if (life === 'down') return {title: name, items: [repair('Restart', 'crash', `restart ${name}`)]};
  // When protocols are compared, an action on the leader must apply to the leader of each protocol.
  const leaders = run.replicas.filter(each => run.at(each, ms).role === 'leader');
  const target = life === 'up' && leaders.join() === name ? 'leader' : name;
  const peers = run.present(ms).filter(peer => peer !== name);
  const blocked = peers.filter(peer => run.linkState(name, peer, ms));
  return {
    title: name,
    items: [
      item(`Write x=${value}`, `write-to ${target} by ${value}`),
      item('Read x', `read-from ${target}`),
      item('Add 1 to x', `increment-at ${target}`),
      item('Take a snapshot', `snapshot ${target}`),
      item('Crash', `crash ${target}`),
      life === 'up' ? item('Pause', `pause ${target}`) : repair('Resume', 'pause', `resume ${name}`),
      blocked.length < peers.length && item('Isolate', `isolate ${target}`),
      blocked.length && repair('Reconnect', 'isolate', ...blocked.map(peer => `reconnect ${name} ${peer}`)),
      run.protocol !== 's3' && item('Stall the disk for 500 ms', `stall-disk ${target} for 500ms`),
      item('Set the clock a minute ahead', `step-clock ${target} by 60s`),
    ],
  };
}

function linkMenu(run, {from, to}, ms) {
  const item = (label, fault) => ({label, ...faultsAt(ms, fault)});
  const isBlocked = run.linkState(from, to, ms);
  if (to === 'store') {
    return {
      title: `Link from ${from} to the bucket`,
      items: [
        isBlocked ? item('Repair', `s3 store-reconnect ${from}`) : item('Cut', `s3 store-cut ${from}`),
        item('Drop the next PUT response', 's3 store-lose-answer'),
      ],
    };
  }
  return {
    title: `Link between ${from} and ${to}`,
    items: isBlocked ? [item('Repair', `reconnect ${from} ${to}`)] : [
      item('Cut', `cut ${from} ${to}`),
      run.replicas.length > 2 && item(`Partition ${from} and ${to} from the rest`, `partition ${from}+${to}`),
    ],
  };
}

function messageMenu(run, {message}, ms) {
  const item = (label, lateMs) => ({label, lines: [line(run, message, lateMs)], ms});
  return {title: run.explain(message), items: [item('Drop', 0), item('Delay by 50 ms', 50), item('Delay by 500 ms', 500)]};
}

/** Returns the menu for a clicked part of the diagram. `value` is the next value to write. */
export function actionsFor(run, target, ms, value) {
  const {title, items} = (target.message ? messageMenu : target.name ? serverMenu : linkMenu)(run, target, ms, value);
  return {title, items: items.filter(Boolean)};
}
