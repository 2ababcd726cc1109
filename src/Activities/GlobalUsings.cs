#if ELSA
global using Elsa.Extensions;
global using Elsa.Workflows;
global using Elsa.Workflows.Attributes;
global using Elsa.Workflows.Memory;
global using Elsa.Workflows.Models;
global using Elsa.Workflows.UIHints;
global using FlowNodeAttribute = Elsa.Workflows.Activities.Flowchart.Attributes.FlowNodeAttribute;
#else
global using Masterplan.Runtime.Authoring;
global using IActivity = Masterplan.Runtime.Authoring.Activity;
#endif
