// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0
// Pairs the send and receive events of a trace into labelled messages.

const VOTES = /^(PreVote|RequestVote|VoteReply|StartView|DoViewChange|RequestStartView|TimeoutNow|HandOver|Prepare\[ballot|Promise|Nack|TakeOver|StaleTerm)/;
const HEARTBEATS = /^(Heartbeat|Commit\b|CommitOk|PushCredit|Ping|Pong)/;
const ACKNOWLEDGEMENTS = /^(AppendOk|Accepted|PrepareOk)/;
const REJECTED_CONNECTION = /^n\d+ /; // traced as lost, with the reason in place of a message
const NAMES = {AppendOk: 'OK', AppendReject: 'log mismatch', StaleTerm: 'stale term', Heartbeat: 'heartbeat', Commit: 'heartbeat'};

/** Returns the label of the last entry that a message carries, or an empty string. */
function carried(run, {what, at, ms}) {
  const [, slot, epoch] = /.*\(slot (\d+), epoch (\d+)/.exec(what) ?? /^(?:AppendEntries|Accept)\b.*through (\d+)/.exec(what) ?? [];
  return slot ? run.label(epoch ?? run.epochAt(run.at(at, ms), slot), slot) : '';
}

function describe(run, event, repliesToHeartbeat) {
  const {what} = event;
  const type = /^\w*/.exec(what)[0];
  if (repliesToHeartbeat && ACKNOWLEDGEMENTS.test(what)) return {category: 'heartbeat', label: ''};
  if (HEARTBEATS.test(what)) return {category: 'heartbeat', label: NAMES[type] ?? ''};
  if (type.endsWith('VoteReply')) {
    return {category: 'vote', label: type === 'VoteReply' ? 'vote' : 'pre-vote', detail: what.includes('granted=true') ? 'yes' : 'no'};
  }
  return {category: VOTES.test(what) ? 'vote' : 'entry', label: NAMES[type] ?? type, detail: carried(run, event)};
}

function betweenServers(run) {
  const messages = [];
  const pending = new Map();
  const lastReceived = new Map();
  for (const event of run.events) {
    const {kind, at, peer, what, ms} = event;
    if (kind === 'recv') {
      const sent = pending.get(`${peer} ${at} ${what}`)?.shift();
      if (sent) sent.endMs = ms;
      lastReceived.set(`${at} ${peer}`, what);
    } else if ((kind === 'send' || kind === 'lost') && run.states[at] && run.states[peer] && !REJECTED_CONNECTION.test(what)) {
      const description = describe(run, event, HEARTBEATS.test(lastReceived.get(`${at} ${peer}`)));
      const message = {...event, ...description, from: at, to: peer, endMs: null, lost: kind === 'lost'};
      const key = `${at} ${peer} ${what}`;
      if (!message.lost && run.at(peer, ms + run.latencyMs).life === 'up') pending.set(key, [...pending.get(key) ?? [], message]);
      messages.push(message);
    }
  }
  return messages;
}

function withBucket(run) {
  const messages = [];
  const pending = new Map();
  for (const event of run.events.filter(({kind}) => kind === 'store')) {
    const {at, peer, what, ms} = event;
    const [id, verb] = what.split(' ');
    const earlier = pending.get(id);
    if (earlier && !what.includes('-> unclear')) earlier.endMs = ms;
    if (peer && at !== 'store') continue; // the response has arrived
    const isWrite = /^(create|replace)$/.test(verb);
    const category = (isWrite && !what.includes('/nodes/')) || what.includes('-> data') ? 'entry' : 'heartbeat';
    const detail = what.includes('(seal)') ? 'fence marker' : what.includes('(root') ? 'new leader' : carried(run, event);
    const message = {...event, from: at, to: peer || 'store', endMs: null, category, ...(peer
      ? {label: category === 'heartbeat' ? '' : /-> 4\d\d/.test(what) ? 'rejected' : 'OK', lost: what.endsWith(' lost')}
      : {label: isWrite ? 'PUT' : verb.toUpperCase(), detail, lost: run.hasOutage(`cut ${at}>store`, ms)})};
    pending.set(id, message);
    messages.push(message);
  }
  return messages;
}

/** Returns the command of a client event, and for a reply also its result. */
export function parseRequest(what) {
  const value = /PUT k99 (\d+)/.exec(what)?.[1];
  const returned = / = (\d+) at index/.exec(what)?.[1];
  const failure = what.includes('NOT_LEADER') ? 'not the leader' : what.includes('UNKNOWN') ? 'outcome unknown' : 'failed';
  const command = value ? `x=${value}` : what.includes('ADD k99') ? 'x+=1' : 'read x';
  return {command, result: !returned ? failure : value ? 'OK' : `x is ${returned}`};
}

/**
 * Returns the messages to and from the client. The trace has only the times at the client, so the
 * times at the server are estimated from the network latency.
 */
function withClient(run) {
  const servers = new Map();
  return run.events.filter(({at}) => at === 'c0').flatMap(event => {
    const {command, result} = parseRequest(event.what);
    const id = event.what.split(' = ')[0];
    const common = {...event, category: 'client'};
    const request = (to, label) => ({...common, from: 'client', to, label, endMs: event.ms + run.latencyMs});
    const response = (from, label) => ({...common, from, to: 'client', label, ms: event.ms - run.latencyMs, endMs: event.ms});
    if (event.kind === 'request') return request(event.peer, event.what);
    if (event.kind === 'response') return response(event.peer, event.what);
    if (event.kind === 'reply') return response(servers.get(id), result);
    const target = /(?:write-to|increment-at|read-from) .*?(n\d)/.exec(run.events.findLast(({id: other, kind}) => other < event.id && kind === 'FAULT').what)?.[1];
    if (!target && command !== 'read x') { // a session reports each of its attempts as a request
      servers.delete(id);
      return [];
    }
    servers.set(id, target ?? run.leader(event.ms)?.name ?? run.replicas[0]);
    return request(servers.get(id), command);
  }).filter(({from, endMs}) => from === 'client' || (from && run.at(from, endMs).life !== 'down'));
}

/**
 * Returns all messages in sending order. A message moves for `travelMs` and is shown until
 * `goneMs`, so a delayed message stays visible on its link.
 */
export function messagesOf(run) {
  return [...betweenServers(run), ...withBucket(run), ...withClient(run)].map(message => {
    const goneMs = Math.max(message.endMs ?? message.ms + run.latencyMs, message.ms + .01);
    const isDelayed = goneMs - message.ms > 20 + run.latencyMs;
    return {...message, goneMs, travelMs: isDelayed ? run.latencyMs : goneMs - message.ms};
  }).sort((one, other) => one.ms - other.ms);
}
