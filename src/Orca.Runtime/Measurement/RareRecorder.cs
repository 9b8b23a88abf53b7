namespace Orca.Measurement;

/// <summary>
/// Records, under a lock, what a healthy run has little of: failures, stuck users, and work at its edges. All of it counts as measured.
/// </summary>
internal sealed class RareRecorder(int precision, ScenarioTexts texts, Func<string, string> mask)
{
    private readonly Lock _lock = new();
    private readonly ScenarioMeasurement _work = new(precision);
    private readonly HashSet<string> _missingAssets = [];
    private readonly HashSet<string> _pageDifferences = [];
    private readonly Dictionary<(Counted Kind, int Number), Backlog> _backlogs = [];

    private EdgeMeasurement Edges => _work.Edges ??= new(precision);

    private PageMeasurement Pages => _work.Pages ??= new();

    private TokenMeasurement Tokens => _work.Tokens ??= new(precision);

    /// <summary>Records an iteration that began in the warm-up and finished after it.</summary>
    public void CarriedOver(bool hasFailed)
    {
        lock (_lock)
        {
            _ = hasFailed ? _work.CarriedFailed++ : _work.CarriedOk++;
        }
    }

    /// <summary>Records a failed iteration, with its first failure that no threshold on a step or on requests covers, if any.</summary>
    public void Failed(string? uncoveredKind, ErrorFacts message, bool isInterrupted)
    {
        lock (_lock)
        {
            _work.InterruptedFailed += isInterrupted ? 1 : 0;
            if (uncoveredKind is null)
            {
                _work.Covered += isInterrupted ? 0 : 1;
                return;
            }

            _work.InterruptedUncovered += isInterrupted ? 1 : 0;
            Count(_work.Uncovered, uncoveredKind, message);
        }
    }

    /// <summary>Records a failed iteration that ran to its end, and in which only requests failed.</summary>
    public void Survived()
    {
        lock (_lock)
        {
            _work.Survived++;
        }
    }

    /// <summary>Records that an iteration which had passed fails by a request that it left behind.</summary>
    public void FailedLate(string kind, ErrorFacts message, bool isCovered)
    {
        lock (_lock)
        {
            _work.FailedLate++;
            Count(_work.Errors, kind, message);
            Failed(isCovered ? null : kind, message, isInterrupted: false);
            Survived();
        }
    }

    /// <inheritdoc cref="ScenarioMeasurement.Strays"/>
    public void Stray()
    {
        lock (_lock)
        {
            _work.Strays++;
        }
    }

    /// <summary>Records the error of a failed iteration that began in the warm-up, or was interrupted later.</summary>
    public void FailedWithoutTime(string kind, ErrorFacts message)
    {
        lock (_lock)
        {
            Count(_work.ErrorsWithoutTime, kind, message);
        }
    }

    /// <summary>Records an attempt to start a user that hasn't started yet. Without an error, it has now.</summary>
    public void StartEnded(bool isFirst, string? errorKind, string? message, (int Row, string? File)[]? rows)
    {
        lock (_lock)
        {
            var users = _work.Starting ??= new();
            users.Tried += isFirst ? 1 : 0;
            users.Started += errorKind is null ? 1 : 0;
            if (isFirst && errorKind is not null)
            {
                Count(users.Errors, errorKind, message);
                users.Rows ??= rows is null ? null : string.Join(" and ", rows.Select(one => $"row {one.Row} of {one.File ?? "a feed"}"));
            }
        }
    }

    public void ShowFailedStart(SeenRequest request)
    {
        lock (_lock)
        {
            (_work.Starting ??= new()).Request ??= request;
        }
    }

    public void Nested(int step, int parent) => texts.StepParents.GetOrAdd(step, parent);

    /// <summary>Records when one of the last iterations of an <c>iterations</c> stage ended.</summary>
    public void LastIterationEnded(TimeSpan runTime)
    {
        lock (_lock)
        {
            Edges.LastEnds.Record(runTime.Ticks / TimeSpan.TicksPerMicrosecond);
        }
    }

    public void Stuck(int step, Action<StuckMeasurement> record)
    {
        lock (_lock)
        {
            record(_work.Stuck.GetOrAdd(texts.Steps.NameOf(step), () => new(precision)));
        }
    }

    public void Polled(int step, Action<PollMeasurement> record)
    {
        lock (_lock)
        {
            record(_work.Polls.GetOrAdd(texts.Steps.NameOf(step), () => new(precision)));
        }
    }

    public void Listening(Action<ListenerMeasurement> record)
    {
        lock (_lock)
        {
            record(_work.Listening ??= new(precision));
        }
    }

    /// <summary>Records a log-in, with the endpoint that has sent the user to it, if any.</summary>
    public void FilledPassword(int? endpoint)
    {
        lock (_lock)
        {
            Pages.FilledPasswords++;
            LoginsOf(endpoint)?.LoggedIn += 1;
        }
    }

    public void SentToLogin(string page, int? endpoint)
    {
        lock (_lock)
        {
            Pages.SentToLogin++;
            LoginsOf(endpoint)?.Sent += 1;
            Pages.LoginPage ??= NameTable.Shorten(mask(page), PageMeasurement.MaxAddress);
        }
    }

    public void LeftCircuit(string page)
    {
        lock (_lock)
        {
            Pages.LeftCircuits++;
            Pages.CircuitPage ??= NameTable.Shorten(mask(page), PageMeasurement.MaxAddress);
        }
    }

    public void Watched(string step, bool wasLate)
    {
        lock (_lock)
        {
            var name = NameTable.Shorten(mask(step), NameTable.MostCharacters);
            if (!Pages.Watched.TryGetValue(name, out var watched))
            {
                name = Pages.Watched.Count < PageMeasurement.MostWatched ? name : NameTable.OtherName;
                watched = Pages.Watched[name] = Pages.Watched.GetValueOrDefault(name) ?? new();
            }

            watched.Count++;
            watched.Late += wasLate ? 1 : 0;
        }
    }

    public void NamedStep(string step)
    {
        lock (_lock)
        {
            Pages.NamedSteps.GetOrAdd(step, static () => new(1, null));
        }
    }

    public void AssetMissing(string address, int status)
    {
        lock (_lock)
        {
            if (_missingAssets.Count < PageMeasurement.MostMissing && _missingAssets.Add(address))
            {
                Pages.MissingAssets[NameTable.Shorten(mask(address), PageMeasurement.MaxAddress)] = new(1, $"{status}");
            }
        }
    }

    /// <summary>Keeps the first sentence about each kind of difference from a browser.</summary>
    public void BlockedForm(string kind, string sentence)
    {
        lock (_lock)
        {
            if (_pageDifferences.Count < PageMeasurement.MostDifferences && _pageDifferences.Add(kind))
            {
                var name = NameTable.Shorten(kind, NameTable.MostCharacters);
                Pages.BlockedForms[name] = new(1, NameTable.Shorten(mask(sentence), ErrorSamples.MaxCharacters));
            }
        }
    }

    /// <summary>Records how many nanoseconds it took to get a token, or to fail.</summary>
    public void TokenFetched(long time, string? failure)
    {
        lock (_lock)
        {
            Tokens.Times.Record(time);
            Tokens.Failed += failure is null ? 0 : 1;
            Tokens.Failure ??= failure is null ? null : NameTable.Shorten(mask(failure), ErrorSamples.MaxCharacters);
        }
    }

    public void TokenLapsed(string why)
    {
        lock (_lock)
        {
            Tokens.Lapsed++;
            Tokens.Lapse ??= NameTable.Shorten(mask(why), ErrorSamples.MaxCharacters);
        }
    }

    public void TokenExpired(bool isOfLogin, bool isRenewed)
    {
        lock (_lock)
        {
            Tokens.Expired++;
            Tokens.ExpiredOfLogin += isOfLogin ? 1 : 0;
            Tokens.ExpiredDespiteRenewal += isRenewed ? 1 : 0;
        }
    }

    public void TokenRefused(bool isReplaced, string? why)
    {
        lock (_lock)
        {
            Tokens.Refused++;
            Tokens.RefusedInRenewal += isReplaced ? 1 : 0;
            Tokens.Refusal ??= why is null ? null : NameTable.Shorten(mask(why), ErrorSamples.MaxCharacters);
        }
    }

    public void TokenWithheld(string origin)
    {
        lock (_lock)
        {
            Tokens.Withheld++;
            Tokens.WithheldFrom ??= NameTable.Shorten(mask(origin), NameTable.MostCharacters);
        }
    }

    /// <summary>Records that a request went to a host or, for null, to the target.</summary>
    public void SentTo(string? host)
    {
        lock (_lock)
        {
            _work.ReachedTarget |= host is null ? 1L : 0;
            _work.OtherHost ??= host is null ? null : NameTable.Shorten(mask(host), NameTable.MostCharacters);
        }
    }

    public void Disposed(TimeSpan time)
    {
        lock (_lock)
        {
            _work.DisposalTicks += time.Ticks;
        }
    }

    public void Retried()
    {
        lock (_lock)
        {
            _work.Retried++;
        }
    }

    public void FoundInCode(string name)
    {
        lock (_lock)
        {
            _work.NamesInCode[NameTable.Shorten(name, NameTable.MostCharacters)] = new(0, null);
        }
    }

    public void RefreshRefused()
    {
        lock (_lock)
        {
            Tokens.RefusedRefreshes++;
        }
    }

    public void CannotWatch()
    {
        lock (_lock)
        {
            _work.Unwatched = 1;
        }
    }

    /// <summary>Records that a user has lost its connection.</summary>
    public void ConnectionLost(TimeSpan runTime, string reason, bool isByTest) => Listening(users =>
    {
        users.LostByTest += isByTest ? 1 : 0;
        users.LostAt.Record((long)Math.Max(0, runTime.TotalMilliseconds));
        users.LostBecause ??= NameTable.Shorten(mask(reason), ErrorSamples.MaxCharacters);
    });

    /// <summary>
    /// Records the parts of a closed iteration that lie across an edge, as shares of an iteration and as a number of events.
    /// </summary>
    public void Parts(double carried, double over, double eventsOver)
    {
        lock (_lock)
        {
            Edges.IterationsCarried += (long)(carried * EdgeMeasurement.Whole);
            Edges.IterationsOver += (long)(over * EdgeMeasurement.Whole);
            Edges.EventsOver += (long)(eventsOver * EdgeMeasurement.Whole);
        }
    }

    /// <summary>Records an interrupted iteration of a <c>users</c> stage: its active nanoseconds, and its user time.</summary>
    public void CutUser(long active, TimeSpan inside)
    {
        lock (_lock)
        {
            Edges.CutTimes.Record(active);
            Edges.CutTicks += inside.Ticks;
        }
    }

    public void Backlog(Counted kind, int number, long atStart, long atEnd, long carried)
    {
        lock (_lock)
        {
            if (!_backlogs.TryGetValue((kind, number), out var backlog))
            {
                _backlogs[(kind, number)] = backlog =
                    Edges.Backlogs.GetOrAdd(EdgeMeasurement.KeyOf(kind, NameOf(kind, number)), static () => new());
            }

            (backlog.AtStart, backlog.AtEnd, backlog.Carried) =
                (backlog.AtStart + atStart, backlog.AtEnd + atEnd, backlog.Carried + carried);
        }
    }

    /// <summary>Records an arrival that ended some nanoseconds after the end, or never did.</summary>
    public void Overdue(long time, bool isInterrupted)
    {
        lock (_lock)
        {
            Edges.OverdueCut += isInterrupted ? 1 : 0;
            Edges.Overdue.RecordIfKnown(isInterrupted ? -1 : time);
        }
    }

    public void AddTo(ScenarioMeasurement measured)
    {
        lock (_lock)
        {
            measured.Add(_work);
        }
    }

    private void Count(Dictionary<string, ErrorCount> errors, string kind, ErrorFacts message)
    {
        var error = errors.GetOrAdd(texts.ErrorKinds.NameOf(texts.ErrorKinds.NumberOf(kind)), static () => new(0, null));
        error.Count++;
        if (error.Sample is null)
        {
            error.Facts = message.Clean(mask, ErrorSamples.MaxCharacters);
            error.Sample = error.Facts.Text;
        }
    }

    private LoginCount? LoginsOf(int? endpoint) =>
        endpoint is { } number ? Pages.Logins.GetOrAdd(texts.Endpoints.NameOf(number), static () => new()) : null;

    private string NameOf(Counted kind, int number) => kind switch
    {
        Counted.Step => texts.Steps.NameOf(number),
        Counted.Endpoint => texts.Endpoints.NameOf(number),
        Counted.Metric => texts.Metrics.NameOf(number),
        _ => "",
    };
}
