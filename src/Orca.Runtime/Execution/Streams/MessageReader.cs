namespace Orca.Execution.Streams;

/// <summary>Finds the ends of messages in the bytes of one direction of a stream, however they are split. It keeps no message.</summary>
internal abstract class MessageReader
{
    /// <summary>Takes the next bytes, and returns how many messages end in them.</summary>
    public abstract int Read(ReadOnlySpan<byte> bytes);
}

/// <summary>Reads the frames of RFC 6455, section 5.2. Compression changes only their payload.</summary>
internal sealed class WebSocketReader : MessageReader
{
    /// <summary>The code of a close frame that has none.</summary>
    public const int NoCode = 1005;

    private const int Final = 0x80;
    private const int Masked = 0x80;
    private const int Binary = 2;
    private const int Close = 8;

    private ulong _left;
    private uint _mask;
    private ushort _code;
    private byte _first;
    private byte _read;
    private byte _lengthEnd;
    private byte _headerEnd = 2;
    private byte _codeBytes;

    /// <summary>Gets the code of the first close frame, once that is complete.</summary>
    public int? CloseCode { get; private set; }

    private int Opcode => _first & 0x0F;

    public override int Read(ReadOnlySpan<byte> bytes)
    {
        var messages = 0;
        while (!bytes.IsEmpty)
        {
            bytes = bytes[(_read < _headerEnd ? ReadHeader(bytes[0]) : ReadPayload(bytes))..];
            if (_read < _headerEnd || _left > 0)
            {
                continue;
            }

            if (Opcode == Close)
            {
                CloseCode ??= _codeBytes == 2 ? _code : NoCode;
            }

            messages += Opcode <= Binary && (_first & Final) != 0 ? 1 : 0;
            (_read, _headerEnd, _mask, _codeBytes) = (0, 2, 0, 0);
        }

        return messages;
    }

    private int ReadHeader(byte next)
    {
        if (_read == 0)
        {
            _first = next;
        }
        else if (_read == 1)
        {
            var length = next & ~Masked;
            _left = length < 126 ? (ulong)length : 0;
            _lengthEnd = length switch { 126 => 4, 127 => 10, _ => 2 };
            _headerEnd = (byte)(_lengthEnd + (next >= Masked ? 4 : 0));
        }
        else if (_read < _lengthEnd)
        {
            _left = (_left << 8) | next;
        }
        else
        {
            _mask = (_mask << 8) | next;
        }

        _read++;
        return 1;
    }

    private int ReadPayload(ReadOnlySpan<byte> bytes)
    {
        var length = (int)Math.Min(_left, (ulong)bytes.Length);
        for (var i = 0; Opcode == Close && i < length && _codeBytes < 2; i++, _codeBytes++)
        {
            _code = (ushort)((_code << 8) | (bytes[i] ^ (byte)(_mask >> (24 - (8 * _codeBytes)))));
        }

        _left -= (ulong)length;
        return length;
    }
}

/// <summary>
/// Reads server-sent events as the HTML standard does: an empty line ends an event, if a line before it had the field data.
/// </summary>
internal sealed class EventReader : MessageReader
{
    private const int Decided = -1;

    private int _markRead;
    private int _nameRead;
    private bool _hasData;
    private bool _isAfterReturn;

    private static ReadOnlySpan<byte> ByteOrderMark => [0xEF, 0xBB, 0xBF];

    private static ReadOnlySpan<byte> Data => "data:"u8;

    public override int Read(ReadOnlySpan<byte> bytes)
    {
        var events = 0;
        for (var i = SkipMark(bytes); i < bytes.Length; i++)
        {
            if (_nameRead == Decided)
            {
                var rest = bytes[i..].IndexOfAny((byte)'\r', (byte)'\n');
                if (rest < 0)
                {
                    break;
                }

                i += rest;
            }

            var next = bytes[i];
            if (next is not ((byte)'\r' or (byte)'\n'))
            {
                ReadName(next);
            }
            else if (next == '\r' || !_isAfterReturn)
            {
                events += EndLine();
            }

            _isAfterReturn = next == '\r';
        }

        return events;
    }

    private int SkipMark(ReadOnlySpan<byte> bytes)
    {
        var skipped = 0;
        for (; _markRead < ByteOrderMark.Length && skipped < bytes.Length; skipped++, _markRead++)
        {
            if (bytes[skipped] != ByteOrderMark[_markRead])
            {
                (_nameRead, _markRead) = (_markRead > 0 ? Decided : 0, ByteOrderMark.Length);
                break;
            }
        }

        return skipped;
    }

    private void ReadName(byte next)
    {
        _nameRead = next == Data[_nameRead] ? _nameRead + 1 : Decided;
        if (_nameRead == Data.Length)
        {
            (_hasData, _nameRead) = (true, Decided);
        }
    }

    private int EndLine()
    {
        var isEvent = _nameRead == 0 && _hasData;

        // A field needs no colon.
        _hasData = _nameRead != 0 && (_hasData || _nameRead == Data.Length - 1);
        _nameRead = 0;
        return isEvent ? 1 : 0;
    }
}

/// <summary>Reads the messages of gRPC. Each has a byte of flags, and then its length in four bytes.</summary>
internal sealed class GrpcReader : MessageReader
{
    private const int HeaderLength = 5;

    private int _read;
    private uint _left;
    private uint _longest;

    /// <summary>Gets the length that the last bytes have announced, if no earlier message was as long, or else 0.</summary>
    public uint AnnouncedRecord { get; private set; }

    public override int Read(ReadOnlySpan<byte> bytes)
    {
        var messages = 0;
        while (!bytes.IsEmpty)
        {
            var length = 1;
            AnnouncedRecord = 0;
            if (_read < HeaderLength)
            {
                _left = _read++ == 0 ? 0 : (_left << 8) | bytes[0];
                if (_read == HeaderLength && _left > _longest)
                {
                    AnnouncedRecord = _longest = _left;
                }
            }
            else
            {
                length = (int)Math.Min(_left, bytes.Length);
                _left -= (uint)length;
            }

            bytes = bytes[length..];
            if (_read == HeaderLength && _left == 0)
            {
                (messages, _read) = (messages + 1, 0);
            }
        }

        return messages;
    }
}
