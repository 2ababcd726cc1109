// Completes the request of the tab Test with what a run would have, and turns a refusal into a result that Studio can show.

// By workflow: the inputs of its last test, and the outputs of each step that was tested.
const memories = new Map();

// The inputs that the step names, and the cluster unless there is only one.
const neededInputs = (workflow, step, clusters) => {
  const text = JSON.stringify(step);
  const takesCluster = step.type.startsWith('Masterplan.') ? !step.cluster?.expression?.value : text.includes('${secret:');
  const values = JSON.stringify(Object.values(step).map(member => member?.expression?.value));
  const isNeeded = ({ name }) => values.includes(name) || (name === 'Cluster' && takesCluster && clusters.length !== 1);
  return (workflow.inputs ?? []).filter(isNeeded);
};

// Studio keeps the fault of an earlier test unless the answer has one.
const answerWith = result => Response.json({ activityState: {}, outputs: {}, payload: {}, exception: { type: '', message: '' }, ...result });

export const testStep = async ({ url, body, step, clusters }, { send, askInputs, faults }) => {
  const workflow = await send(`/elsa/api/workflow-definitions/by-id/${encodeURIComponent(body.workflowDefinitionHandle.definitionVersionId)}`)
    .then(answer => answer.ok ? answer.json() : {});
  const memory = memories.get(workflow.definitionId) ?? { input: {}, outputs: {} };
  memories.set(workflow.definitionId, memory);

  const inputs = step ? neededInputs(workflow, step, clusters) : [];
  const input = inputs.length ? await askInputs({ name: step.metadata?.displayText || step.name, inputs }, 'Test', memory.input) : {};
  if (!input)
    return answerWith({ status: 'Canceled' });
  Object.assign(memory.input, input);

  const headers = { 'Content-Type': 'application/json' };
  const answer = await send(url, { method: 'POST', headers, body: JSON.stringify({ ...body, input, outputs: memory.outputs }) });
  if (!answer.ok) {
    const reasons = answer.status === 403 ? ['Only an admin may test a step.'] : await faults(answer);
    return answerWith({ status: 'Faulted', exception: { type: '', message: reasons.join('\n') } });
  }

  const result = await answer.json();
  if (step)
    memory.outputs[step.id] = result.outputs;
  return answerWith(result);
};
