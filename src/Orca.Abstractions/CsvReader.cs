using System.Buffers;
using System.Text;

namespace Orca;

/// <summary>Splits comma-separated values (RFC 4180) into records. A line ends with CR LF, LF or CR.</summary>
internal sealed class CsvReader(string file, TextReader reader, char separator = ',', int firstLine = 1)
{
    private const int EndOfFile = -1;

    private static readonly SearchValues<char> QuotedEnds = SearchValues.Create("\"\r\n");

    private readonly SearchValues<char> _plainEnds = SearchValues.Create(separator, '\r', '\n');
    private readonly char[] _buffer = new char[4096];
    private readonly StringBuilder _field = new();
    private int _at;
    private int _end;
    private int _line = firstLine;

    /// <summary>The number of the line where the last record starts, from 1.</summary>
    public int Line { get; private set; } = 1;

    /// <summary>Whether the last field was in double quotes.</summary>
    public bool WasQuoted { get; private set; }

    /// <summary>Reads the fields of the next record, or null after the last one. Skips empty lines.</summary>
    public string[]? Read()
    {
        while (Peek() is '\r' or '\n')
        {
            SkipLineEnd();
        }

        if (Peek() == EndOfFile)
        {
            return null;
        }

        Line = _line;
        List<string> fields = [];
        while (true)
        {
            fields.Add(Field(fields.Count + 1));
            switch (Peek())
            {
                case var next when next == separator:
                    _at++;
                    continue;
                case EndOfFile:
                    return [.. fields];
                default:
                    SkipLineEnd();
                    return [.. fields];
            }
        }
    }

    // A quote later in a field is text, as in: 27" monitor.
    private string Field(int number)
    {
        var spaces = SkipSpaces();
        WasQuoted = Peek() == '"';
        if (WasQuoted)
        {
            return Quoted(number);
        }

        _field.Append(' ', spaces);
        while (!TakeUpTo(_plainEnds))
        {
        }

        return TakeField();
    }

    private int SkipSpaces()
    {
        var count = 0;
        for (; separator != ' ' && Peek() == ' '; _at++)
        {
            count++;
        }

        return count;
    }

    private string Quoted(int number)
    {
        var begun = _line;
        _at++;
        while (true)
        {
            while (!TakeUpTo(QuotedEnds))
            {
            }

            switch (Peek())
            {
                case EndOfFile:
                    throw Malformed(begun, $"The double quote at the start of field {number} is never closed.");
                case '"':
                    _at++;
                    if (Peek() == '"')
                    {
                        _field.Append('"');
                        _at++;
                        break;
                    }

                    SkipSpaces();
                    return Peek() == separator || Peek() is '\r' or '\n' or EndOfFile
                        ? TakeField()
                        : throw Malformed(_line, $"The closing double quote of field {number} is followed by '{(char)Peek()}', not by the separator or the end of the line. Double a quote inside a field.");
                default:
                    KeepLineEnd();
                    break;
            }
        }
    }

    /// <summary>Takes characters up to one of the given ones. Returns false if the field may go on.</summary>
    private bool TakeUpTo(SearchValues<char> ends)
    {
        if (Peek() == EndOfFile)
        {
            return true;
        }

        var rest = _buffer.AsSpan(_at, _end - _at);
        var length = rest.IndexOfAny(ends);
        var taken = length < 0 ? rest : rest[..length];
        _field.Append(taken);
        _at += taken.Length;
        return length >= 0;
    }

    private string TakeField()
    {
        var field = _field.ToString();
        _field.Clear();
        return field;
    }

    private void KeepLineEnd()
    {
        var first = (char)Peek();
        _field.Append(first);
        _at++;
        if (first == '\r' && Peek() == '\n')
        {
            _field.Append('\n');
            _at++;
        }

        _line++;
    }

    private void SkipLineEnd()
    {
        var first = Peek();
        _at++;
        if (first == '\r' && Peek() == '\n')
        {
            _at++;
        }

        _line++;
    }

    private int Peek()
    {
        if (_at == _end)
        {
            (_at, _end) = (0, reader.Read(_buffer));
        }

        return _end == 0 ? EndOfFile : _buffer[_at];
    }

    private DataFileException Malformed(int line, string what) => new(file, line, what);
}
