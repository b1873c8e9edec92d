// Nodes, with their links, fence devices and resources.

const NODE_STATES = new Map([
  ['online', { level: 'ok', text: 'Online' }],
  ['suspect', { level: 'warning', text: 'Suspect' }],
  ['pending', { level: 'warning', text: 'Pending' }],
  ['lost', { level: 'critical', text: 'OFFLINE' }],
  ['fencing', { level: 'critical', text: 'Being fenced' }],
  ['fenced', { level: 'critical', text: 'OFFLINE (fenced)' }],
]);

const FENCE_DEVICE_STATES = new Map([
  ['ok', { level: 'ok', text: 'ok' }],
  ['failed', { level: 'warning', text: 'FAILED' }],
  ['disabled', { level: 'idle', text: 'disabled' }],
  ['unchecked', { level: 'idle', text: 'not checked yet' }],
]);

/** A newer node may report a state that this page does not know. */
const lookUpState = (states, state) => states.get(state) ?? { level: 'unknown', text: state };

function nodeState(node) {
  if (node.isUnclean && node.state !== 'fencing') {
    return { level: 'critical', text: `UNCLEAN (${node.isOffline ? 'offline' : 'online'})` };
  }
  if (node.isConfirmedOff) return { level: 'critical', text: 'OFFLINE (confirmed off)' };
  if (node.isStopped) return { level: 'warning', text: 'OFFLINE (stopped)' };
  if (node.state === 'online' && node.maintenance) return { level: 'idle', text: 'Maintenance' };
  if (node.state === 'online' && node.standby) return { level: 'idle', text: 'Standby' };
  return lookUpState(NODE_STATES, node.state);
}

function linkState(link) {
  if (link.state === 'held') return { level: 'warning', text: 'unstable' };
  if (link.state !== 'up') return { level: 'warning', text: link.state };
  const loss = Math.max(link.lossInPerMille, link.lossOutPerMille) / 10;
  const roundTrip = isAbsent(link.roundTripMicroseconds) ? null : formatMilliseconds(link.roundTripMicroseconds / 1000);
  return { level: 'ok', text: ['up', roundTrip, loss > 0 && `${formatNumber(loss)}% loss`].filter(Boolean).join(', ') };
}

function nodesView({ cluster }) {
  if (!cluster) return null;
  const cards = cluster.nodes.map((node) => {
    const links = cluster.links.filter((link) => link.node === node.name);
    const devices = cluster.fenceDevices.filter((device) => device.targets.includes(node.name));
    const resources = cluster.resources.filter((each) => each.node === node.name && each.state === 'started');
    // An online node may still be unable to take over. For any other node, its state is the problem.
    const problems = findingsOf(cluster).filter((each) => each.node === node.name && node.state === 'online');
    const states = [
      nodeState(node),
      ...problems,
      ...links.map(linkState),
      ...devices.map((device) => lookUpState(FENCE_DEVICE_STATES, device.state)),
    ];
    const terms = [node.name, ...node.addresses, ...[...devices, ...resources].map((each) => each.name)];
    const level = worstLevel(states.map((state) => state.level));
    return { node, links, devices, resources, problems, terms, level };
  });
  const shown = selected(cards);
  const online = cluster.nodes.filter((node) => node.state === 'online').length;
  const { isQuorate, needed } = cluster.quorum;
  return [
    heading('Nodes',
      `${online} of ${cards.length} online · ${isQuorate ? 'quorum' : 'NO quorum'}, ${plural(needed, 'vote')} needed`,
      cluster.maintenance && tag('maintenance mode'),
      !cluster.stonithEnabled && tag('fencing disabled')),
    shown.length === 0 && emptyNote(cards.length, 'nodes'),
    h('div.cards', { key: 'cards' }, bounded('nodes', shown, 9, (card) => nodeCard(card, cluster))),
  ];
}

const RESOURCES_PER_CARD = 4;

function nodeCard({ node, links, devices, resources, problems, level }, cluster) {
  const fact = (key, title, value) => h('div.fact', { key }, h('dt', null, title), h('dd', null, value));
  // Resources that run on one node only say more about it than clone instances do.
  const names = [...resources.filter((each) => !each.clone || each.isPromoted), ...resources.filter(isCloneInstance)]
    .map((each) => (isCloneInstance(each) ? each.name.replace(`:${node.name}`, '') : each.name));
  const others = names.length - RESOURCES_PER_CARD;
  // A lost node may run anything until it is fenced, and without quorum a node knows only about itself.
  const isCertain = node.name === cluster.node || node.state === 'fenced' || node.isStopped ||
    (node.state === 'online' && cluster.quorum.isQuorate);
  return h('article.card', { key: `node ${node.name}`, class: level },
    h('div.card-title', null,
      h('h3.name', { title: node.addresses.join(', ') }, breakable(node.name)),
      cluster.quorum.leader === node.name && tag('leader'),
      !node.isVoter && tag('no vote'),
      node.state !== 'online' && node.standby && tag('standby'),
      stateLabel(nodeState(node))),
    h('dl', null,
      node.state !== 'online' && !isAbsent(node.lastHeard) &&
        fact('heard', 'Heard', `${formatAge(node.lastHeard)} ago`),
      node.name === cluster.node && fact('self', 'Links', h('span.muted', null, 'measured from this node')),
      links.map((link) => fact(`link ${link.link}`, `Link ${link.link}`,
        h('span', { title: `${link.local} to ${link.remote}` }, stateLabel(linkState(link))))),
      devices.map((device) => {
        const state = lookUpState(FENCE_DEVICE_STATES, device.state);
        const text = `${device.name} ${state.text}${device.failure ? `: ${device.failure}` : ''}`;
        return fact(`device ${device.name}`, 'Fence', stateLabel({ ...state, text }));
      }),
      fact('runs', 'Runs', names.length === 0
        ? h('span.muted', null, isCertain ? 'nothing' : 'unknown')
        : names.slice(0, RESOURCES_PER_CARD).join(', ') + (others > 0 ? ` and ${others} more` : ''))),
    problems.length > 0 && h('div.problems', null,
      bounded(`node problems ${node.name}`, problems, 1, ({ level, message }) => problemRow({ level, message }))));
}
