using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Masterplan.Runtime.Definitions;
using Microsoft.Playwright;

namespace Masterplan.Browser;

/// <summary>Elsa Studio's designer, as hands use it.</summary>
internal sealed class Designer(Window window)
{
    public const string Root = ".mud-breadcrumbs a:has-text('Root')";

    public const string Pane = ".rz-splitter-vertical > .rz-splitter-pane:last-child";

    private const string Flaws = """
        () => {
          const canvas = document.querySelector('.graph-container');
          const [pane, top] = [canvas.closest('.rz-splitter-pane').getBoundingClientRect(), canvas.getBoundingClientRect().top];
          const isInside = box => box.left >= pane.left && box.right <= pane.right && box.top >= top && box.bottom <= pane.bottom;
          const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
          const nameOf = element => element.closest('[data-cell-id]').dataset.cellId;
          const all = selector => [...canvas.querySelectorAll(selector)].map(element => [element, element.getBoundingClientRect()]);
          const steps = all('.x6-node foreignObject');
          const scale = canvas.querySelector('.x6-graph-svg-viewport').getCTM().a;
          const size = scale * parseFloat(getComputedStyle(canvas.querySelector('.activity-label')).fontSize);
          return [
            ...all('.x6-node, .x6-edge').filter(([, box]) => !isInside(box)).map(([cell]) => `${nameOf(cell)} is cut off`),
            ...steps.filter(([, box]) => steps.some(([, other]) => other !== box && overlap(box, other))).map(([step]) => `${nameOf(step)} is covered`),
            ...all('.x6-port-label')
              .filter(([label, box]) => steps.some(([step, other]) => nameOf(step) !== nameOf(label) && overlap(box, other)))
              .map(([label]) => `the outcome ${label.textContent} covers a step`),
            ...all('.embedded-port')
              .filter(([port, box]) => box.bottom > port.closest('foreignObject').getBoundingClientRect().bottom)
              .map(([port]) => `${port.dataset.portName} is cut off`),
            ...size < 10 ? [`names have ${size} pixels`] : [],
          ];
        }
        """;

    /// <summary>Asks the model, because a line that missed its port is drawn for a moment too.</summary>
    private const string IsConnected = """
        ([from, outcome, to]) => Object.values(window.designer.graphBindings)
          .some(({ graph }) => graph.getEdges().some(edge => edge.getSourceCellId() === from && edge.getSourcePortId() === outcome && edge.getTargetCellId() === to))
        """;

    private static readonly string[] RetryInputs = ["Deadline", "First delay", "Factor", "Longest delay", "Jitter", "Attempt timeout"];

    private IPage Page => window.Page;

    private sealed record DrawnNode(string Id, double X, double Y, string Text, bool HasIcon);

    public async Task OpenAsync(string definition)
    {
        await Page.GotoAsync($"/studio/workflows/definitions/{definition}/edit");
        try
        {
            await Page.WaitForSelectorAsync("main[data-placed] .x6-node .activity-label", new() { Timeout = 2 * Window.Patience });
        }
        catch (TimeoutException timeout)
        {
            await window.ShootAsync($"not-opened-{definition}");
            throw new TimeoutException($"Studio did not open. Its errors: {string.Join("; ", window.Errors)}", timeout);
        }
    }

    /// <summary>Returns the id of the new workflow.</summary>
    public async Task<string> CreateAsync(string name, string template = "")
    {
        await Page.GotoAsync("/studio/workflows/definitions");
        await Page.WaitForSelectorAsync("td[data-label='ID']");
        var field = Page.Locator(".mud-dialog .mud-input-control:has(label:text-is('Name')) input");
        var soon = new PageClickOptions { Timeout = Window.Soon };

        // Studio closes its dialogs when the list has loaded.
        await Window.RepeatAsync(async () =>
        {
            if (!await Page.IsVisibleAsync(".mud-dialog"))
                await Page.ClickAsync("button:has-text('Create workflow')", soon);
            await Page.SelectOptionAsync(".template select", template, new() { Timeout = Window.Soon });
            await field.FillAsync(name, new() { Timeout = Window.Soon });
            await field.PressAsync("Tab", new() { Timeout = Window.Soon });
            await window.ShootAsync("new-workflow");
            await Page.ClickAsync(".mud-dialog-actions button:has-text('OK')", soon);
        });
        await Page.WaitForSelectorAsync(".x6-graph");
        return Page.Url.Split('/')[^2];
    }

    /// <summary>Gives a new loop a flowchart as its body, and opens it.</summary>
    public async Task CreateBodyAsync(string loop)
    {
        await Window.RepeatAsync(async () =>
        {
            if (!await Page.IsVisibleAsync(".mud-dialog"))
                await Node(loop).Locator(".embedded-port:not(.embedded-port-occupied)").First.ClickAsync(new() { Force = true, Timeout = Window.Soon });
            await Page.ClickAsync(".mud-dialog-actions button:has-text('OK')", new() { Timeout = Window.Soon });
        });
        await Node(loop).WaitForAsync(new() { State = WaitForSelectorState.Detached });
    }

    /// <summary>Opens the body of a loop.</summary>
    public Task EnterAsync(string loop) => Window.RepeatAsync(async () =>
    {
        var port = Node(loop).Locator(".embedded-port");
        if (!await Page.IsVisibleAsync(Root))
            await port.ClickAsync(new() { Force = true, Timeout = Window.Soon });
        await Node(loop).WaitForAsync(new() { State = WaitForSelectorState.Detached, Timeout = Window.Soon });
    });

    public async Task LeaveAsync(string loop)
    {
        await Page.ClickAsync(Root);
        await Node(loop).WaitForAsync();
    }

    /// <summary>Navigates within Studio, without reloading the page.</summary>
    public async Task TurnToAsync(string definition)
    {
        await Page.EvaluateAsync("path => Blazor.navigateTo(path)", $"/studio/workflows/definitions/{definition}/edit");
        await Page.WaitForSelectorAsync($"main[data-placed] [definition-id='{definition}'] .x6-node");
    }

    /// <summary>No part of the drawing is outside its pane, no step covers another, and no name is smaller than 10 pixels.</summary>
    public async Task ShouldBeWholeAndLegibleAsync(string definition)
    {
        try
        {
            // Steps get their sizes after they are placed, and the view follows.
            await Page.WaitForFunctionAsync($"() => ({Flaws})().length === 0");
        }
        catch (TimeoutException)
        {
            (await Page.EvaluateAsync<string[]>(Flaws)).ShouldBeEmpty(definition);
        }
    }

    /// <summary>The contrast between a connection and the canvas, as WCAG defines it.</summary>
    public Task<double> ContrastAsync() => Page.EvaluateAsync<double>("""
        () => {
          const linear = value => value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4;
          const luminance = colour => colour.match(/[\d.]+/g).slice(0, 3)
            .reduce((sum, value, index) => sum + [0.2126, 0.7152, 0.0722][index] * linear(value / 255), 0.05);
          const line = luminance(getComputedStyle(document.querySelector('.x6-edge path:last-of-type')).stroke);
          const canvas = luminance(getComputedStyle(document.querySelector('.x6-graph-background')).backgroundColor);
          return Math.max(line / canvas, canvas / line);
        }
        """);

    /// <summary>The ports on whose dot the mouse would take another port.</summary>
    public Task<string[]> CoveredPortsAsync() => Page.EvaluateAsync<string[]>("""
        [...document.querySelectorAll('.x6-port-out [port]')].flatMap(port => {
          const dot = port.querySelector('circle').getBoundingClientRect();
          return [-3, 0, 3]
            .map(offset => document.elementsFromPoint(dot.x + dot.width / 2, dot.y + dot.height / 2 + offset))
            .map(hits => hits.map(hit => hit.closest('[port]')).find(Boolean))
            .filter(taken => taken !== port)
            .map(taken => `${port.getAttribute('port')} takes ${taken?.getAttribute('port')}`);
        })
        """);

    public Task<string[]> NodesAsync() => Page.EvaluateAsync<string[]>("[...document.querySelectorAll('.x6-node')].map(node => node.dataset.cellId)");

    /// <summary>Reads all nodes at once, because each call waits for the busy interpreter.</summary>
    private async Task<IReadOnlyList<DrawnNode>> DrawnAsync() => JsonSerializer.Deserialize<DrawnNode[]>(await Page.EvaluateAsync<string>("""
        JSON.stringify([...document.querySelectorAll('.x6-node')].map(node => {
          const [x, y] = node.getAttribute('transform').match(/-?[\d.]+/g).map(Number);
          return { id: node.dataset.cellId, x, y, text: node.querySelector('.activity-label').textContent.trim(), hasIcon: !!node.querySelector('.activity-icon svg, .activity-icon img') };
        }))
        """), JsonSerializerOptions.Web)!;

    /// <summary>Every activity lies where its definition says, with its name and an icon.</summary>
    public async Task ShouldShowAsync(WorkflowDefinition definition)
    {
        var activities = definition.Document["root"]!["activities"]!.AsArray();
        // The designer draws a few nodes at a time.
        await Page.Locator(".x6-node .activity-label").Nth(activities.Count - 1).WaitForAsync(new() { State = WaitForSelectorState.Attached });
        var drawn = await DrawnAsync();
        drawn.ShouldBe(activities.Select(activity => Drawn(activity!)), ignoreOrder: true);
        await window.ShootAsync($"designer-{definition.DefinitionId}");
    }

    public ILocator Node(string id) => Page.Locator($".x6-node[data-cell-id='{id}']");

    /// <summary>Drags an activity out of the palette, and answers with its id.</summary>
    public async Task<string> AddAsync(string category, string name, float x, float y)
    {
        var before = await NodesAsync();
        var item = Page.Locator("[draggable=true]").Filter(new() { HasText = name }).First;
        if (!await item.IsVisibleAsync())
            await Page.Locator(".mud-expand-panel-header").Filter(new() { HasTextRegex = new Regex($"^{category}$") }).ClickAsync();
        await item.DragToAsync(Page.Locator(".x6-graph"), new() { TargetPosition = new() { X = x, Y = y } });
        await Page.Locator(".x6-node").Nth(before.Length).WaitForAsync(new() { State = WaitForSelectorState.Attached });
        return (await NodesAsync()).Except(before).Single();
    }

    /// <summary>Moves a step a little, and waits until Studio has sent the drawing.</summary>
    public Task NudgeAsync(string id) => Page.RunAndWaitForResponseAsync(
        async () =>
        {
            var box = (await Node(id).Locator(".activity-label").BoundingBoxAsync())!;
            await Page.Mouse.MoveAsync(box.X + 5, box.Y + 5);
            await Page.Mouse.DownAsync();
            await Page.Mouse.MoveAsync(box.X + 25, box.Y + 20, new() { Steps = 3 });
            await Page.Mouse.UpAsync();
        },
        response => response.Request.Method == "POST" && response.Url.EndsWith("/workflow-definitions", StringComparison.Ordinal));

    /// <summary>Draws a line from an outcome to an activity.</summary>
    public async Task ConnectAsync(string from, string outcome, string to)
    {
        await ImportModelAsync();
        // A new step gets its size late, which moves its ports.
        await Window.RepeatAsync(async () =>
        {
            if (await Page.EvaluateAsync<bool>(IsConnected, new[] { from, outcome, to }))
                return;
            await DragAsync(from, outcome, to);
            await Page.WaitForFunctionAsync(IsConnected, new[] { from, outcome, to }, new() { Timeout = Window.Soon });
        });
    }

    /// <summary>One drag, which is not repeated if it misses.</summary>
    public async Task DragAsync(string from, string outcome, string to)
    {
        await MoveToAsync(Node(from).Locator($"g[port='{outcome}'] circle").First);
        await Page.Mouse.DownAsync();
        await MoveToAsync(Node(to).Locator("g[port='In'] circle").First);
        await Page.Mouse.UpAsync();
    }

    public async Task<bool> IsConnectedAsync(string from, string outcome, string to)
    {
        await ImportModelAsync();
        return await Page.EvaluateAsync<bool>(IsConnected, new[] { from, outcome, to });
    }

    /// <summary>Waits until the pane of the previous step has gone, because it may have the same fields.</summary>
    public async Task SelectAsync(string node)
    {
        if (await Page.Locator($".x6-node-selected[data-cell-id='{node}']").CountAsync() > 0)
            return;
        var pane = await Page.QuerySelectorAsync($"{Pane} .mud-tabs");
        await Node(node).Locator(".activity-label").First.ClickAsync(new() { Force = true });
        await pane!.WaitForElementStateAsync(ElementState.Hidden);
    }

    public async Task CheckAsync(string node, string input)
    {
        await SelectAsync(node);
        await Page.Locator($"{Pane} .mud-checkbox", new() { HasText = input }).ClickAsync();
    }

    public async Task ScriptAsync(string node, string input, string script)
    {
        var field = await InputAsync(node, input);
        await field.Locator("xpath=../..").Locator(".mud-menu button").ClickAsync();
        await Page.ClickAsync(".mud-popover-open .mud-menu-item:has-text('JavaScript')");
        await field.Locator(".monaco-editor .view-lines").ClickAsync();
        await Page.Keyboard.InsertTextAsync(script);
    }

    public async Task DeclareAsync(string variable)
    {
        var name = Page.Locator(".mud-dialog .mud-input-control:has(label:text-is('Name')) input");
        await Page.ClickAsync(".mud-tab:has-text('Variables')");
        await Page.ClickAsync("button:has-text('Add variable')");
        await Assertions.Expect(name).Not.ToBeEmptyAsync(new() { Timeout = Window.Patience });
        await name.FillAsync(variable);
        await Page.RunAndWaitForRequestFinishedAsync(
            () => Page.ClickAsync(".mud-dialog-actions button:has-text('OK')"),
            new() { Predicate = request => request.PostData?.Contains(variable) == true });
    }

    public async Task BindAsync(string node, string output, string variable)
    {
        await SelectAsync(node);
        await Page.ClickAsync($"{Pane} .mud-tab:has-text('Output')");
        await Page.WaitForSelectorAsync($"{Pane} .mud-tab-active:has-text('Output')");
        await ChooseAsync(node, output, variable);
    }

    /// <summary>Returns the text of the dialog that publishing has opened.</summary>
    public async Task<string> CloseNoticeAsync()
    {
        var text = await Page.InnerTextAsync("dialog.box");
        await Page.ClickAsync("dialog.box button");
        return text;
    }

    /// <summary>Selects an activity and writes one of its inputs.</summary>
    public async Task WriteAsync(string node, string input, string value)
    {
        var field = await FillAsync(node, input, value);
        await field.PressAsync("Tab");
    }

    /// <summary>The field keeps the focus, so Studio has not taken its value yet.</summary>
    public async Task<ILocator> FillAsync(string node, string input, string value)
    {
        var field = (await InputAsync(node, input)).Locator("input, textarea").First;
        await field.FillAsync(value);
        return field;
    }

    /// <summary>Selects an activity and chooses what one of its inputs offers.</summary>
    public async Task ChooseAsync(string node, string input, string value)
    {
        await (await InputAsync(node, input)).Locator(".mud-input-control-input-container").First.ClickAsync();
        await Page.Locator(".mud-popover-open, .input-list").GetByText(value, new() { Exact = true }).ClickAsync();
    }

    public async Task PublishAsync(int status = 200)
    {
        var answer = await Page.RunAndWaitForResponseAsync(
            () => Page.Locator(".mud-toolbar button.mud-primary-text").First.ClickAsync(), IsOfPublishing);
        answer.Status.ShouldBe(status, await answer.TextAsync());
    }

    /// <summary>Returns the text of the question.</summary>
    public async Task<string> PublishInSpiteOfWarningsAsync()
    {
        await PublishAsync(status: 400);
        var text = await Page.InnerTextAsync("dialog.box");
        var answer = await Page.RunAndWaitForResponseAsync(() => Page.ClickAsync("dialog.box :text('Publish anyway')"), IsOfPublishing);
        answer.Status.ShouldBe(200, await answer.TextAsync());
        return text;
    }

    /// <summary>Has the browser download the definition, and answers with what is in the file.</summary>
    public async Task<JsonObject> ExportAsync()
    {
        await Page.Locator(".mud-toolbar .mud-menu button").ClickAsync();
        await Page.Locator(".mud-popover-open .mud-menu-item").Filter(new() { HasTextRegex = new Regex("^\\s*Export\\s*$") }).ClickAsync();
        var download = await Page.RunAndWaitForDownloadAsync(() => Page.Locator(".mud-dialog button.mud-button-filled-primary").ClickAsync());
        await using var file = await download.CreateReadStreamAsync();
        return (JsonObject)(await JsonNode.ParseAsync(file))!;
    }

    private static bool IsOfPublishing(IResponse response) =>
        response.Request is { Method: "POST", PostData: { } body } && body.Contains("\"publish\":true", StringComparison.Ordinal);

    private static DrawnNode Drawn(JsonNode activity)
    {
        var position = activity["metadata"]!["designer"]!["position"]!;
        return new((string)activity["id"]!, (double)position["x"]!, (double)position["y"]!, (string)activity["metadata"]!["displayText"]!, HasIcon: true);
    }

    private async Task<ILocator> InputAsync(string node, string input)
    {
        await SelectAsync(node);
        if (RetryInputs.Contains(input))
            await UnfoldAsync();
        return Page.Locator(".mud-input-control").Filter(new() { Has = Page.Locator($"label:text-is('{input}')") });
    }

    private async Task UnfoldAsync()
    {
        if (await Page.GetAttributeAsync(".retry-inputs", "aria-expanded") == "false")
            await Page.ClickAsync(".retry-inputs");
    }

    private async Task ImportModelAsync() =>
        await Page.EvaluateAsync("async () => { window.designer = await import('/studio/_content/Elsa.Studio.Workflows.Designer/designer.entry.js'); }");

    private async Task MoveToAsync(ILocator port)
    {
        var box = (await port.BoundingBoxAsync())!;
        await Page.Mouse.MoveAsync(box.X + (box.Width / 2), box.Y + (box.Height / 2), new() { Steps = 8 });
    }
}
